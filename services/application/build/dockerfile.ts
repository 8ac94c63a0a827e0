/**
 * Finds the images and files that a Dockerfile needs, and gives the images other names. The builders' own flag for that,
 * --build-context, is missing in Docker 20, and overlooks names with an ARG in buildah 1.28. Pure.
 */

import { GodwitError } from "../../../shared/error.ts";
import type { Build } from "../model.ts";

interface Instruction {
  /** In upper case. For ONBUILD, this is the keyword that follows it. */
  readonly keyword: string;
  readonly flags: readonly string[];
  readonly operands: string;
  /** The lines of the instruction are joined here. */
  readonly text: string;
  /** The indexes of the instruction's first and last line. The bodies of here-documents follow `last`. */
  readonly first: number;
  readonly last: number;
  readonly hasHeredoc: boolean;
}

const wordsOf = (text: string): string[] => text.match(/(?:"(?:\\.|[^"\\])*"|'[^']*'|\\.|\S)+/g) ?? [];

function* instructionsOf(lines: readonly string[]): Generator<Instruction> {
  const directives = /^(#[ \t]*\w+[ \t]*=.*\n)*/.exec(lines.join("\n"))?.[0] ?? "";
  const continued = /^#\s*escape\s*=\s*`/im.test(directives) ? /`[ \t]*$/ : /\\[ \t]*$/;
  let [text, first] = ["", 0];
  for (let at = 0; at <= lines.length; at += 1) {
    const line = lines[at] ?? "";
    if (at < lines.length && /^\s*(#|$)/.test(line)) continue;
    if (text === "") first = at;
    text += line.replace(continued, "");
    if (continued.test(line)) continue;
    const [, word = "", flags = "", operands = ""] =
      /^\s*(?:ONBUILD\s+)?(\S+)\s*((?:--(?:"[^"]*"|[^\s"])+\s+)*)(.*)/is.exec(text) ?? [];
    const [keyword, last] = [word.toUpperCase(), at];
    for (const one of ["RUN", "COPY", "ADD"].includes(keyword)
      ? wordsOf(operands.replace(/(<<-?)\s+/g, "$1"))
      : []) {
      const [, dash, , name] = /^\d*<<(-?)(["']?)([^<]+)\2$/.exec(one) ?? [];
      if (name === undefined) continue;
      at += 1 + lines.slice(at + 1).findIndex((body) => (dash ? body.replace(/^\t+/, "") : body) === name);
    }
    yield { keyword, flags: wordsOf(flags), operands, text, first, last, hasHeredoc: at > last };
    text = "";
  }
}

/** Removes quotes and fills in variables. A form that this does not know keeps its dollar sign. */
function expanded(word: string, variables: ReadonlyMap<string, string>): string {
  return word.replace(
    /'([^']*)'|"|\$(\w+)|\$\{(\w+)(?:(:?[-+?])((?:[^{}]|\{[^{}]*\})*))?\}/g,
    (_, literal?: string, plain?: string, braced?: string, operator: string = "", other: string = "") => {
      const value = literal ?? variables.get(plain ?? braced ?? "");
      const isSet = operator.startsWith(":") ? Boolean(value) : value !== undefined;
      return operator.endsWith(isSet ? "+" : "-") ? expanded(other, variables) : (value ?? "");
    },
  );
}

const PLATFORM = Object.entries({ TARGET: "amd64", BUILD: process.arch.replace("x64", "amd64") }).flatMap(
  ([side, arch]): [string, string][] => [
    [`${side}OS`, "linux"],
    [`${side}ARCH`, arch],
    [`${side}PLATFORM`, `linux/${arch}`],
  ],
);

/** Returns the instruction with each name of an image or a stage replaced. */
function renamed({ flags, keyword, operands, text }: Instruction, rename: (word: string) => string): string {
  const head = text.slice(0, text.length - operands.length);
  if (keyword === "FROM") return head + operands.replace(/\S+/, rename);
  return flags.length === 0 ? text : head.replace(/(?<=(?:--|--mount=|,)from=)[^\s,]+/gi, rename) + operands;
}

/** A path with quotes, variables or other special characters is not resolved here, and counts as the whole context. */
const plainPath = (word: string): string => (/["'$\\`[]/.test(word) ? "." : word);

/** Returns the paths of the context that RUN mounts, and undefined for each mount of a stage or an image. */
const bindsOf = ({ flags }: Instruction): (string | undefined)[] =>
  flags
    .filter((flag) => flag.startsWith("--mount=") && !/[=,]type=(cache|secret|ssh|tmpfs)/.test(flag))
    .map((flag) =>
      /[=,]from=/.test(flag) ? undefined : plainPath(/[=,](?:source|src)=([^,]+)/.exec(flag)?.[1] ?? "."),
    );

function sourcesOf(instruction: Instruction): string[] {
  const { flags, keyword, operands } = instruction;
  if (keyword !== "COPY" && keyword !== "ADD") return bindsOf(instruction).filter((one) => one !== undefined);
  if (flags.some((flag) => flag.startsWith("--from="))) return [];
  const isList = /^\[(\s*"[^"\\]*"\s*,?)+\]\s*$/.test(operands);
  const words = isList ? operands.split('"').filter((_, at) => at % 2 === 1) : operands.trim().split(/\s+/);
  return words
    .slice(0, -1)
    .filter((word) => !/^(<<|https?:\/\/)/.test(word))
    .map(plainPath);
}

interface Stage {
  readonly name: string | undefined;
  readonly steps: { readonly instruction: Instruction; readonly variables: ReadonlyMap<string, string> }[];
}

function stagesOf(lines: readonly string[], args: Build["args"]): Stage[] {
  const stages: Stage[] = [];
  const [given, global] = [new Map(Object.entries(args)), new Map(PLATFORM)];
  let variables = global;
  for (const instruction of instructionsOf(lines)) {
    const words = wordsOf(instruction.operands);
    if (instruction.keyword === "FROM") {
      stages.push({ name: words[2]?.toLowerCase(), steps: [] });
      variables = new Map(global);
    }
    stages.at(-1)?.steps.push({ instruction, variables: new Map(variables) });
    for (const word of instruction.keyword === "ARG" ? words : []) {
      const [name = "", preset] = word.split(/=(.*)/s);
      const value = given.get(name) ?? (preset && expanded(preset, variables));
      if (value !== undefined) variables.set(name, value);
    }
  }
  return stages;
}

/** Describes only the stages that the build's target needs. */
export class Dockerfile {
  readonly text: string;
  readonly images = new Set<string>();
  /** These patterns cover all that the build can read of its context. */
  readonly sources: readonly string[];
  readonly hasHeredocs: boolean;
  readonly #stages: readonly Stage[];
  readonly #needed = new Set<Stage>();

  constructor(text: string, { args, target }: Pick<Build, "args" | "target">) {
    this.text = text;
    this.#stages = stagesOf(text.split("\n"), args);
    const last = this.#stages.findLast(({ name }) => !target || name === target.toLowerCase());
    if (last === undefined)
      throw new GodwitError("invalid", `the Dockerfile has no ${target ? `stage ${target}` : "FROM"}`);
    for (const stage of this.#needed.add(last))
      for (const step of stage.steps) this.#resolved(stage, step, (name) => (this.images.add(name), name));
    const instructions = [...this.#needed].flatMap(({ steps }) =>
      steps.map(({ instruction }) => instruction),
    );
    this.sources = instructions.flatMap(sourcesOf);
    this.hasHeredocs = instructions.some(({ hasHeredoc }) => hasHeredoc);
  }

  /** Returns the instruction with its images renamed, and marks the stages that it uses as needed. */
  #resolved(
    stage: Stage,
    { instruction, variables }: Stage["steps"][number],
    imageOf: (name: string) => string,
  ): string {
    const others =
      instruction.keyword === "FROM" ? this.#stages.slice(0, this.#stages.indexOf(stage)) : this.#stages;
    return renamed(instruction, (word) => {
      const name = expanded(word, variables);
      if (!/^\w[\w.:/@-]*$/.test(name))
        throw new GodwitError(
          "invalid",
          `line ${instruction.first + 1} of the Dockerfile: ${word} is ${JSON.stringify(name)}, which names no image or stage`,
        );
      const found = others.findLast(
        (one, at) => one !== stage && [one.name, String(at)].includes(name.toLowerCase()),
      );
      if (found === undefined) return name === "scratch" ? name : imageOf(name);
      this.#needed.add(found);
      return name;
    });
  }

  /**
   * Returns the Dockerfile with its images renamed. Without `stampOf`, the line numbers stay the same.
   * @param stampOf Its result goes into an ARG before each RUN with bind mounts, and so into that step's cache key.
   */
  rewritten(imageOf: (name: string) => string, stampOf?: (binds: (string | undefined)[]) => string): string {
    const lines = this.text.split("\n");
    for (const stage of this.#needed)
      for (const step of stage.steps) {
        const [{ first, last, text }, binds] = [step.instruction, bindsOf(step.instruction)];
        const stamp = stampOf && binds.length > 0 ? `ARG GODWIT_MOUNTS_${first}=${stampOf(binds)}\n` : "";
        const changed = stamp + this.#resolved(stage, step, imageOf);
        if (changed !== text) lines.fill("", first, last)[last] = changed;
      }
    return lines.join("\n");
  }
}
