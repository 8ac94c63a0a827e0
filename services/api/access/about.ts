/** Describes a request for the audit trail. Pure. */

const MAX_LENGTH = 400;
const MAX_ITEMS = 16;
/** Specifications are long, and their variables and commands may hold passwords. Only these fields are recorded. */
const OF_SPEC = ["name", "image", "project", "node", "replicas"];
const SPECS = new Set(["spec", "after"]);
const LEFT_OUT = new Set(["env", "before", "config", "rows", "columns"]);

const word = (text: string): string =>
  /^[\w./:@*-]+$/.test(text) ? text : JSON.stringify(text.slice(0, MAX_LENGTH));

function* wordsOf(key: string, value: unknown): Generator<string> {
  if (typeof value !== "object") {
    if (typeof value === "string" && value !== "") yield `${key}=${word(value)}`;
    // A false flag and a zero may be the point of a call, as in schedulable=false.
    else if (typeof value === "boolean" || typeof value === "number") yield `${key}=${value}`;
    return;
  }
  if (value === null || value instanceof Uint8Array || LEFT_OUT.has(key)) return;
  if (Array.isArray(value)) {
    const items: unknown[] = value.slice(0, MAX_ITEMS);
    if (items.length > 0 && items.every((item) => typeof item === "string"))
      yield `${key}=${word(items.join(" "))}`;
    else for (const item of items) yield* wordsOf(key, item);
    return;
  }
  for (const [name, inner] of Object.entries(value).slice(0, 64))
    if (name !== "$case" && (!SPECS.has(key) || OF_SPEC.includes(name))) yield* wordsOf(word(name), inner);
}

/** Settings that are off come last, where a cut loses least. */
export function aboutOf(request: unknown): string {
  const words = [...wordsOf("", request)];
  const isOff = (one: string): boolean => /=(false|0|\w+_UNSPECIFIED)$/.test(one);
  const text = [...words.filter((one) => !isOff(one)), ...words.filter(isOff)].join(" ");
  return (text.length > MAX_LENGTH ? `${text.slice(0, MAX_LENGTH)}…` : text).toWellFormed();
}
