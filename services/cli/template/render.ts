/** Fills in a template, and prints values as Go does. Pure. */

import { invalidFormat, type Node, parseTemplate, type Pipeline, type Term } from "./parse.ts";
import { listOf } from "../../../shared/text/shorten.ts";

/** The variables by their names, the present value under ".", and how many characters the template may still handle. */
type Scope = Readonly<Record<string, unknown>> & { readonly budget: { left: number } };
const CHARACTERS_PER_STEP = 20;

/** A Map may lack any key, like labels. An object has fixed fields, so asking for another is a mistake. */
const entriesOf = (value: unknown): [string | number, unknown][] => {
  if (Array.isArray(value)) return [...value.entries()];
  if (value === null || value === undefined) return [];
  if (typeof value !== "object") throw invalidFormat(`${textOf(value)} is not a list or a map`);
  const entries = value instanceof Map ? [...(value as Map<string, unknown>)] : Object.entries(value);
  return entries.filter(([, one]) => one !== undefined).sort(([a], [b]) => (a < b ? -1 : 1));
};

function textOf(value: unknown): string {
  if (value === undefined) return "<no value>";
  if (value === null) return "<nil>";
  if (Array.isArray(value)) return `[${value.map(textOf).join(" ")}]`;
  if (typeof value !== "object") return typeof value === "string" ? value : JSON.stringify(value);
  const pairs = entriesOf(value).map(([key, one]) => `${key}:${textOf(one)}`);
  return `map[${pairs.join(" ")}]`;
}

const isTrue = (value: unknown): boolean =>
  typeof value === "object" ? entriesOf(value).length > 0 : Boolean(value);

function fieldOf(value: unknown, name: string): unknown {
  if (value instanceof Map) return value.get(name);
  const fields = typeof value === "object" && !Array.isArray(value) ? (value ?? {}) : {};
  if (Object.hasOwn(fields, name)) return (fields as Record<string, unknown>)[name];
  const known = Object.keys(fields).filter((key) => /^[A-Z]/.test(key) === /^[A-Z]/.test(name));
  const there = known.length === 0 ? ` in ${textOf(value).slice(0, 40)}` : `; use ${listOf(known)}`;
  throw invalidFormat(`there is no field ${name}${there}`);
}

function indexInto(value: unknown, key: unknown): unknown {
  const entry = entriesOf(value).find(([one]) => one === key);
  if (entry === undefined && typeof key === "number") throw invalidFormat(`the index ${key} is out of range`);
  return entry === undefined ? "" : entry[1];
}

function printf(format: unknown, ...values: unknown[]): string {
  const verbs = /%(-?)(\d{0,3})(?:\.(\d+))?(.?)/g;
  return textOf(format).replace(verbs, (whole, left: string, width: string, most?: string, verb = "") => {
    if (whole === "%%") return "%";
    if (!/^[sdvqt]$/.test(verb as string))
      throw invalidFormat(`printf knows %s, %d, %v, %q and %t, not ${whole}`);
    const plain = textOf(values.shift()).slice(0, most === undefined ? undefined : Number(most));
    const text = verb === "q" ? JSON.stringify(plain) : plain;
    return left === "" ? text.padStart(Number(width)) : text.padEnd(Number(width));
  });
}

const json = (value: unknown): string =>
  JSON.stringify(value ?? null, (_, one: unknown) =>
    one instanceof Map ? (Object.fromEntries(one) as unknown) : one,
  );

/** Each function is called with at least as many arguments as it declares. */
const FUNCTIONS: Readonly<Record<string, (...values: unknown[]) => unknown>> = {
  json,
  index: (value, ...keys) => keys.reduce(indexInto, value),
  len: (value) => (typeof value === "string" ? value : entriesOf(value)).length,
  join: (list, between) => Array.from(entriesOf(list), ([, one]) => textOf(one)).join(textOf(between)),
  split: (text, at) => textOf(text).split(textOf(at)),
  slice: (value, from, ...to) =>
    (Array.isArray(value) ? value : textOf(value)).slice(Number(from), ...to.map(Number)),
  lower: (text) => textOf(text).toLowerCase(),
  upper: (text) => textOf(text).toUpperCase(),
  print: (...values) => values.map(textOf).join(""),
  println: (...values) => `${values.map(textOf).join(" ")}\n`,
  printf,
  eq: (a, b, ...more) => [b, ...more].includes(a),
  ne: (a, b) => a !== b,
  not: (value) => !isTrue(value),
  and: (a, ...more) => more.reduce((result, one) => (isTrue(result) ? one : result), a),
  or: (a, ...more) => more.reduce((result, one) => (isTrue(result) ? result : one), a),
};
const ALTERNATIVES = `${listOf(Object.keys(FUNCTIONS))}, or -o json with jq`;

function call(name: string, values: readonly unknown[]): unknown {
  const known = Object.hasOwn(FUNCTIONS, name) ? FUNCTIONS[name] : undefined;
  if (known === undefined) throw invalidFormat(`there is no function ${name}; use ${ALTERNATIVES}`);
  if (values.length < known.length) throw invalidFormat(`${name} lacks an argument`);
  return known(...values);
}

/** Takes a value from the budget, because loops in loops and pipes can make a short template fill the memory. */
function counted<T>(value: T, { budget }: Scope, times = 1): T {
  budget.left -= times * (CHARACTERS_PER_STEP + (typeof value === "string" ? value : json(value)).length);
  if (budget.left < 0) throw invalidFormat("it repeats or prints too much; use -o json with jq");
  return value;
}

function valueOf(term: Term, scope: Scope): unknown {
  if (term.kind === "literal") return term.value;
  if (term.kind === "function") return call(term.name, []);
  const { fields, from } = term;
  if (typeof from !== "string") return fields.reduce(fieldOf, evaluate(from, scope));
  if (!Object.hasOwn(scope, from)) throw invalidFormat(`there is no variable ${from}`);
  return fields.reduce(fieldOf, scope[from]);
}

function evaluate(pipeline: Pipeline, scope: Scope): unknown {
  let piped: unknown[] = [];
  for (const [head, ...rest] of pipeline) {
    const values = [...rest.map((term) => counted(valueOf(term, scope), scope)), ...piped];
    // Only `join` can return far more than it gets: its separator, once for each entry.
    if (head?.kind === "function" && head.name === "join" && values.length > 1)
      counted(values[1], scope, entriesOf(values[0]).length);
    if (head?.kind === "function") piped = [call(head.name, values)];
    else if (head !== undefined && values.length === 0) piped = [valueOf(head, scope)];
    // This is how `ps` gives a label: {{.Label "name"}}.
    else if (head?.kind === "path" && head.fields.at(-1) === "Label")
      piped = [call("index", [valueOf(head, scope), ...values])];
    else throw invalidFormat("only a function takes arguments");
    counted(piped[0], scope);
  }
  return piped[0];
}

function fill(node: Node, scope: Scope): string {
  if (node.kind === "text") return node.text;
  const value = evaluate(node.pipeline, scope);
  if (node.kind === "print") return textOf(value);
  const { body, kind, otherwise, variables } = node;
  const within = (key: unknown, one: unknown): string => {
    const values = variables.length === 2 ? [key, one] : [one];
    const named = Object.fromEntries(variables.map((name, at) => [name, values[at]]));
    return fillAll(body, { ...scope, ...named, ...(kind !== "if" && { ".": one }) });
  };
  if (!isTrue(value)) return fillAll(otherwise, scope);
  const rounds = kind === "range" ? entriesOf(value) : [[0, value]];
  return rounds.map(([key, one]) => within(key, one)).join("");
}

const fillAll = (nodes: readonly Node[], scope: Scope): string =>
  counted(nodes.map((node) => fill(node, scope)).join(""), scope);

/**
 * Returns a function that fills the template in. The word "json" stands for the whole value.
 * @throws GodwitError `invalid` for a syntax error. The returned function throws it for an unknown field or function,
 * and when it has handled a thousand times the characters of the value's JSON, and a million more.
 */
export function compileTemplate(template: string): (value: unknown) => string {
  const nodes = parseTemplate(template === "json" ? "{{json .}}" : template);
  const budgetFor = (value: unknown): number => 1_000 * (1_000 + json(value).length);
  return (value) => fillAll(nodes, { ".": value, $: value, budget: { left: budgetFor(value) } });
}
