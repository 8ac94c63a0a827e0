/**
 * Finds the images and files that a Dockerfile needs, and gives the images other names. The builders' own flag for that,
 * --build-context, is missing in Docker 20, and overlooks names with an ARG in buildah 1.28. Pure.
 */

import { GodwitError, messageOf } from "../../../shared/error.ts";
import type { Build } from "../model.ts";
import { expanded } from "./expansion.ts";

interface Instruction {
  /** In upper case. For ONBUILD, this is the keyword that follows it. */
  readonly keyword: string;
  /** With ONBUILD, the instruction runs only in a stage that is built on this one. */
  readonly isTrigger: boolean;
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

function directiveOf(text: string, name: "escape" | "syntax"): string | undefined {
  const directives = /^(#!.*\n)?([ \t]*#[ \t]*\w+[ \t]*=.*\n)*/.exec(text)?.[0] ?? "";
  return new RegExp(`^\\s*#\\s*${name}\\s*=\\s*(\\S+)`, "im").exec(directives)?.[1];
}

function* instructionsOf(whole: string): Generator<Instruction> {
  const lines = whole.split("\n");
  const continued = directiveOf(whole, "escape") === "`" ? /`[ \t]*$/ : /\\[ \t]*$/;
  let [text, first] = ["", 0];
  for (let at = 0; at <= lines.length; at += 1) {
    const line = lines[at] ?? "";
    if (at < lines.length && /^\s*(#|$)/.test(line)) continue;
    if (text === "") first = at;
    text += line.replace(continued, "");
    if (continued.test(line)) continue;
    const [, onBuild, word = "", flags = "", operands = ""] =
      /^\s*(ONBUILD\s+)?(\S+)\s*((?:--(?:"[^"]*"|[^\s"])+\s+)*)(.*)/is.exec(text) ?? [];
    const [keyword, last] = [word.toUpperCase(), at];
    for (const one of ["RUN", "COPY", "ADD"].includes(keyword)
      ? wordsOf(operands.replace(/(<<-?)\s+/g, "$1"))
      : []) {
      const [, dash, , name] = /^\d*<<(-?)(["']?)([^<]+)\2$/.exec(one) ?? [];
      if (name === undefined) continue;
      at += 1 + lines.slice(at + 1).findIndex((body) => (dash ? body.replace(/^\t+/, "") : body) === name);
    }
    const isTrigger = onBuild !== undefined;
    yield { keyword, isTrigger, flags: wordsOf(flags), operands, text, first, last, hasHeredoc: at > last };
    text = "";
  }
}

const PLATFORM = Object.entries({ TARGET: "amd64", BUILD: process.arch.replace("x64", "amd64") }).flatMap(
  ([side, arch]): [string, string][] => [
    [`${side}OS`, "linux"],
    [`${side}OSVERSION`, ""],
    [`${side}ARCH`, arch],
    [`${side}VARIANT`, ""],
    [`${side}PLATFORM`, `linux/${arch}`],
  ],
);

/** Returns the instruction with each name of an image or a stage replaced. */
function renamed({ flags, keyword, operands, text }: Instruction, rename: (word: string) => string): string {
  const head = text.slice(0, text.length - operands.length);
  if (keyword === "FROM") return head + operands.replace(/\S+/, rename);
  return flags.length === 0 ? text : head.replace(/(?<=(?:--|--mount=|,)from=)[^\s,]+/gi, rename) + operands;
}

/**
 * A path with quotes, variables or other special characters is not resolved here, and counts as the whole context. What
 * "**" matches depends on the builder and its flags, so it counts as anything.
 */
const plainPath = (word: string): string => (/["'$\\`[]/.test(word) ? "." : word.replace(/\*\*.*/, "**"));

/** Returns the paths of the context that RUN mounts, and undefined for each mount of a stage or an image. */
const bindsOf = ({ flags }: Instruction): (string | undefined)[] =>
  flags
    .filter((flag) => flag.startsWith("--mount=") && !/[=,]type=(cache|secret|ssh|tmpfs)/.test(flag))
    .map((flag) =>
      /[=,]from=/.test(flag) ? undefined : plainPath(/[=,](?:source|src)=([^,]+)/.exec(flag)?.[1] ?? "."),
    );

const isCopyFrom = ({ flags }: Instruction): boolean => flags.some((flag) => flag.startsWith("--from="));
const hasOtherInputs = (instruction: Instruction): boolean =>
  isCopyFrom(instruction) || bindsOf(instruction).length > 0;

function sourcesOf(instruction: Instruction): string[] {
  const { keyword, operands } = instruction;
  if (keyword !== "COPY" && keyword !== "ADD") return bindsOf(instruction).filter((one) => one !== undefined);
  if (isCopyFrom(instruction)) return [];
  const isList = /^\[(\s*"[^"\\]*"\s*,?)+\]\s*$/.test(operands);
  const words = isList ? operands.split('"').filter((_, at) => at % 2 === 1) : operands.trim().split(/\s+/);
  return words
    .slice(0, -1)
    .filter((word) => !/^(<<|https?:\/\/)/.test(word))
    .map(plainPath);
}

interface Step {
  readonly instruction: Instruction;
  readonly variables: ReadonlyMap<string, string>;
}

interface Stage {
  readonly name: string | undefined;
  /** The first is the FROM. */
  readonly steps: Step[];
}

/** Matches a variable that is trimmed, or in which something is replaced. */
const NEWER_FORM = /\$\{\w+[#%/]/;

const refusal = ({ first }: Instruction, why: string): GodwitError =>
  new GodwitError("invalid", `line ${first + 1} of the Dockerfile: ${why}`);

/** Describes only the stages that the build's target needs. */
export class Dockerfile {
  readonly text: string;
  readonly images = new Set<string>();
  /** These patterns cover all that the Dockerfile itself can read of its context. */
  readonly sources: string[] = [];
  hasHeredocs = false;
  /** Whether an ONBUILD runs that has a bind mount, or copies from a stage or an image. */
  hasHiddenInputs = false;
  /** Whether the ONBUILD of a base image reads the context. */
  isReadByBase = false;
  /** The images that the ONBUILD of a base image names. `rewritten` cannot rename them. */
  readonly inheritedImages = new Set<string>();
  readonly #escape: string | undefined;
  readonly #stages: Stage[] = [];
  /** The ARG instructions before the first stage, each with the variables that follow from it. */
  readonly #head: Step[] = [];
  /** Each stage that is needed, with the image or the stage that it is built on. */
  readonly #needed = new Map<Stage, string | Stage | undefined>();

  constructor(text: string, { args, target }: Pick<Build, "args" | "target">) {
    this.text = text;
    this.#escape = directiveOf(text, "escape");
    this.#readStages(new Map(Object.entries(args)), target);
    const last = this.#stages.findLast(({ name }) => !target || name === target.toLowerCase());
    if (last === undefined)
      throw new GodwitError("invalid", `the Dockerfile has no ${target ? `stage ${target}` : "FROM"}`);
    // Another frontend may have instructions of its own.
    if (!/^(docker\.io\/)?docker\/dockerfile\b/.test(directiveOf(text, "syntax") ?? "docker/dockerfile"))
      this.sources.push(".");
    this.#need(last);
  }

  #readStages(given: ReadonlyMap<string, string>, target: string | undefined): void {
    const instructions = [...instructionsOf(this.text)];
    const nameOf = (from?: Instruction) => wordsOf(from?.operands ?? "")[2]?.toLowerCase();
    const last = target || nameOf(instructions.findLast(({ keyword }) => keyword === "FROM")) || "default";
    const global = new Map([...PLATFORM, ["TARGETSTAGE", last]]);
    for (const [name, value] of global) global.set(name, given.get(name) ?? value);
    let variables = global;
    for (const instruction of instructions) {
      const { isTrigger, keyword, operands } = instruction;
      if (keyword === "FROM") {
        this.#stages.push({ name: nameOf(instruction), steps: [] });
        variables = new Map(global);
      }
      for (const word of keyword === "ARG" && !isTrigger ? wordsOf(operands) : []) {
        const [name = "", preset] = word.split(/=(.*)/s);
        try {
          const value = given.get(name) ?? (preset && expanded(preset, variables, this.#escape));
          if (value !== undefined) variables.set(name, value);
        } catch (error) {
          // A stage also has the variables of ENV and of its base, which only the builder knows.
          if (variables === global) throw refusal(instruction, messageOf(error));
        }
      }
      (this.#stages.at(-1)?.steps ?? this.#head).push({ instruction, variables: new Map(variables) });
    }
  }

  #need(stage: Stage): void {
    if (this.#needed.has(stage)) return;
    this.#needed.set(stage, undefined);
    for (const step of stage.steps) if (!step.instruction.isTrigger) this.#use(stage, step);
  }

  /** Notes what the step needs when it runs in this stage. */
  #use(stage: Stage, step: Step): void {
    const { instruction } = step;
    this.sources.push(...sourcesOf(instruction));
    this.hasHeredocs ||= instruction.hasHeredoc;
    this.hasHiddenInputs ||= instruction.isTrigger && hasOtherInputs(instruction);
    this.#resolved(stage, step, (name, other) => {
      if (other === undefined) this.images.add(name);
      else this.#need(other);
      if (instruction.keyword !== "FROM") return name;
      this.#needed.set(stage, other ?? name);
      for (const one of other?.steps ?? []) if (one.instruction.isTrigger) this.#use(stage, one);
      return name;
    });
  }

  /** Notes what the ONBUILD instructions of one of `images` need. That can add further images. */
  inherit(image: string, triggers: readonly string[]): void {
    for (const [stage, base] of this.#needed)
      for (const instruction of base === image ? triggers.flatMap((one) => [...instructionsOf(one)]) : []) {
        this.isReadByBase ||= sourcesOf(instruction).length > 0;
        this.hasHeredocs ||= instruction.hasHeredoc;
        this.hasHiddenInputs ||= hasOtherInputs(instruction);
        const variables = stage.steps[0]?.variables ?? new Map<string, string>();
        this.#resolved(stage, { instruction, variables }, (name, other) => {
          if (other === undefined) this.inheritedImages.add(name);
          else this.#need(other);
          return name;
        });
      }
  }

  /** Returns the instruction with each name of an image or of another stage replaced. */
  #resolved(
    stage: Stage,
    { instruction, variables }: Step,
    rename: (name: string, stage: Stage | undefined) => string,
  ): string {
    const others =
      instruction.keyword === "FROM" ? this.#stages.slice(0, this.#stages.indexOf(stage)) : this.#stages;
    return renamed(instruction, (word) => {
      let name: string;
      try {
        name = expanded(word, variables, this.#escape);
      } catch (error) {
        throw refusal(instruction, messageOf(error));
      }
      if (!/^\w[\w.:/@-]*$/.test(name))
        throw refusal(instruction, `${word} is ${JSON.stringify(name)}, which names no image or stage`);
      const found = others.findLast(
        (one, at) => one !== stage && [one.name, String(at)].includes(name.toLowerCase()),
      );
      return found === undefined && name === "scratch" ? name : rename(name, found);
    });
  }

  /**
   * Returns the Dockerfile with its images renamed. Without `stampOf`, the line numbers stay the same.
   * @param stampOf Its result goes into an ARG before each RUN with bind mounts, and so into that step's cache key.
   */
  rewritten(imageOf: (name: string) => string, stampOf?: (binds: (string | undefined)[]) => string): string {
    const lines = this.text.split("\n");
    const replace = ({ first, last, text }: Instruction, changed: string): void => {
      if (changed !== text) lines.fill("", first, last)[last] = changed;
    };
    // Older builders stop at the newer forms of variables, from which the names of images are often made.
    for (const { instruction, variables } of this.#head) {
      const filled = wordsOf(instruction.operands).map((word) => {
        const [name = ""] = word.split("=");
        const value = variables.get(name) ?? "";
        return NEWER_FORM.test(word) && /^[\w.:/@+-]*$/.test(value) ? `${name}=${value}` : word;
      });
      if (NEWER_FORM.test(instruction.operands))
        replace(instruction, [instruction.keyword, ...filled].join(" "));
    }
    // The builder may then have to build every stage, so those that are not needed become empty.
    for (const [at, stage] of this.hasHiddenInputs ? this.#stages.entries() : []) {
      const [start = 0, end] = [stage, this.#stages[at + 1]].map((one) => one?.steps[0]?.instruction.first);
      if (!this.#needed.has(stage)) lines.fill("", start, end)[start] = "FROM scratch";
    }
    const bases = new Set(this.#needed.values());
    for (const stage of this.#needed.keys())
      for (const step of stage.steps) {
        const { first, isTrigger } = step.instruction;
        if (isTrigger && !bases.has(stage)) continue;
        const binds = isTrigger ? [] : bindsOf(step.instruction);
        const stamp = stampOf && binds.length > 0 ? `ARG GODWIT_MOUNTS_${first}=${stampOf(binds)}\n` : "";
        const text = this.#resolved(stage, step, (name, other) => (other ? name : imageOf(name)));
        replace(step.instruction, stamp + text);
      }
    return lines.join("\n");
  }
}
