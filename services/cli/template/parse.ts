/** Parses the part of Go's templates that people give to `--format`. Pure. */

import { GodwitError } from "../../../shared/error.ts";

export type Term =
  | { readonly kind: "literal"; readonly value: string | number | boolean }
  /** `from` is a variable, a pipeline in parentheses, or "." for the present value. */
  | { readonly kind: "path"; readonly from: string | Pipeline; readonly fields: readonly string[] }
  | { readonly kind: "function"; readonly name: string };

/** Each command's result is the last argument of the next. */
export type Pipeline = readonly (readonly Term[])[];

export type Node =
  | { readonly kind: "text"; readonly text: string }
  | { readonly kind: "print"; readonly pipeline: Pipeline }
  | {
      readonly kind: "range" | "if" | "with";
      readonly variables: readonly string[];
      readonly pipeline: Pipeline;
      readonly body: readonly Node[];
      readonly otherwise: readonly Node[];
    };

const LONGEST_TEMPLATE = 4096;
const QUOTED = String.raw`"(?:[^"\\]|\\.)*"|` + "`[^`]*`";
const ACTION = new RegExp(String.raw`\{\{(-\s)?((?:${QUOTED}|[^"` + "`" + String.raw`])*?)(\s-)?\}\}`, "g");
const TOKEN = new RegExp(String.raw`${QUOTED}|:=|[(|,]|(?:\)|\$\w*)(?:\.\w+)*|(?:\.\w+)+|-?\w+|\S`, "g");

export const invalidFormat = (why: string): GodwitError =>
  new GodwitError("invalid", `invalid --format: ${why}`);

function unquoted(token: string): string {
  if (token.startsWith("`")) return token.slice(1, -1);
  try {
    return JSON.parse(token) as string;
  } catch {
    throw invalidFormat(`${token} has an unknown escape`);
  }
}

/** Takes the tokens of one pipeline from the list, up to a closing parenthesis. */
function pipelineOf(tokens: string[]): Pipeline {
  const commands: Term[][] = [[]];
  while (tokens.length > 0 && tokens[0]?.startsWith(")") !== true) {
    const token = tokens.shift() ?? "";
    if (token === "|") commands.push([]);
    else commands.at(-1)?.push(termOf(token, tokens));
  }
  if (commands.some((terms) => terms.length === 0)) throw invalidFormat("a value is missing");
  return commands;
}

function termOf(token: string, rest: string[]): Term {
  if (token === "(") {
    const from = pipelineOf(rest);
    const closing = rest.shift();
    if (closing === undefined) throw invalidFormat("a parenthesis is not closed");
    return { kind: "path", from, fields: closing.split(".").slice(1) };
  }
  if (/^["`]./s.test(token)) return { kind: "literal", value: unquoted(token) };
  if (/^-?\d+$/.test(token)) return { kind: "literal", value: Number(token) };
  if (token === "true" || token === "false") return { kind: "literal", value: token === "true" };
  if (/^[a-z]+$/i.test(token)) return { kind: "function", name: token };
  if (!/^[.$]/.test(token)) throw invalidFormat(`unexpected ${token}`);
  const [from, ...fields] = token.split(".");
  return { kind: "path", from: from || ".", fields: fields.filter(Boolean) };
}

function wholePipeline(tokens: string[]): Pipeline {
  const pipeline = pipelineOf(tokens);
  if (tokens.length > 0) throw invalidFormat("unexpected )");
  return pipeline;
}

/** Text is a string, and an action is the list of its tokens. */
type Part = string | string[];

function partsOf(template: string): Part[] {
  const parts: Part[] = [];
  let [from, trims] = [0, false];
  const addText = (end: number, trimsEnd: boolean): void => {
    const text = template.slice(from, end);
    if (text.includes("{{")) throw invalidFormat("{{ or a quote in it is not closed");
    const started = trims ? text.trimStart() : text;
    parts.push(trimsEnd ? started.trimEnd() : started);
  };
  for (const { 0: whole, 1: before, 2: inner = "", 3: after, index } of template.matchAll(ACTION)) {
    addText(index, before !== undefined);
    parts.push([...(inner.match(TOKEN) ?? [])]);
    [from, trims] = [index + whole.length, after !== undefined];
  }
  addText(template.length, false);
  return parts;
}

/** Takes parts from the list up to an `else` or an `end`, which stays in it. */
function nodesOf(parts: Part[]): Node[] {
  const nodes: Node[] = [];
  for (let part = parts[0]; part !== undefined; part = parts[0]) {
    if (typeof part !== "string" && (part[0] === "else" || part[0] === "end")) break;
    parts.shift();
    nodes.push(typeof part === "string" ? { kind: "text", text: part } : actionOf(part, parts));
  }
  return nodes;
}

function actionOf(tokens: string[], parts: Part[]): Node {
  const [kind, ...rest] = tokens;
  if (kind !== "range" && kind !== "if" && kind !== "with")
    return { kind: "print", pipeline: wholePipeline(tokens) };
  const variables = rest.splice(0, rest.indexOf(":=") + 1).filter((token) => token.startsWith("$"));
  const block = { kind, variables, pipeline: wholePipeline(rest), body: nodesOf(parts) } as const;
  let otherwise: Node[] = [];
  if (parts[0]?.[0] === "else") {
    const [, ...chained] = parts.shift() ?? [];
    // "else if" shares its end with the block before it.
    if (chained.length > 0) return { ...block, otherwise: [actionOf(chained, parts)] };
    otherwise = nodesOf(parts);
  }
  if (parts.shift()?.[0] !== "end") throw invalidFormat(`{{${kind}}} has no {{end}}`);
  return { ...block, otherwise };
}

export function parseTemplate(template: string): Node[] {
  if (template.length > LONGEST_TEMPLATE)
    throw invalidFormat(`it has more than ${LONGEST_TEMPLATE} characters`);
  const parts = partsOf(template);
  const nodes = nodesOf(parts);
  if (parts.length > 0) throw invalidFormat(`unexpected {{${parts[0]?.[0]}}}`);
  return nodes;
}
