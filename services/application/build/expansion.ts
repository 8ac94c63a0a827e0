/** Removes quotes from a word of a Dockerfile and fills in its variables, with the results that BuildKit has. Pure. */

import { GodwitError } from "../../../shared/error.ts";

/** A pattern has "*" and "?", which a backslash makes literal. */
const expressionOf = (pattern: string): string =>
  pattern.replace(/\\?./gs, (part) => ({ "*": ".*", "?": "." })[part] ?? RegExp.escape(part.slice(-1)));

/** @param operator "#" or "%" removes the shortest match at the start or the end; doubled, the longest. */
function trimmed(value: string, operator: string, pattern: string): string {
  const whole = new RegExp(`^${expressionOf(pattern)}$`, "s");
  const lengths = Array.from({ length: value.length + 1 }, (_, at) => at);
  for (const length of operator.length === 1 ? lengths : lengths.reverse()) {
    const cut = operator.startsWith("#") ? length : value.length - length;
    const parts = [value.slice(0, cut), value.slice(cut)];
    const [match = "", rest = ""] = operator.startsWith("#") ? parts : parts.reverse();
    if (whole.test(match)) return rest;
  }
  return value;
}

/** @param escape The Dockerfile's escape character. */
export function expanded(word: string, variables: ReadonlyMap<string, string>, escape = "\\"): string {
  let rest = word;
  const invalid = (why: string): GodwitError => new GodwitError("invalid", `${word}: ${why}`);
  function take(expression: RegExp): string {
    const [found = ""] = expression.exec(rest) ?? [];
    rest = rest.slice(found.length);
    return found;
  }

  /** Reads through `end`, or to the end of the word if that is empty. A pattern keeps its escapes. */
  function until(end: string, isPattern = false): string {
    let text = "";
    for (let next = take(/^./s); next !== end; next = take(/^./s)) {
      if (next === "") throw invalid(`${end} is missing`);
      if (next === "$" && end !== "'") text += variable();
      else if (end === "'") text += next;
      else if (next === escape && (end !== '"' || ['"', "$", escape].includes(rest.charAt(0))))
        text += (isPattern ? "\\" : "") + take(/^./s);
      else text += end !== '"' && (next === '"' || next === "'") ? until(next, isPattern) : next;
    }
    return text;
  }

  function variable(): string {
    const [brace, name] = [take(/^\{/), take(/^(\d+|\w+)/)];
    const value = variables.get(name);
    if (brace === "") return name === "" ? "$" : (value ?? "");
    const operator = take(/^(\}|:?[-+?]|##?|%%?|\/\/?)/);
    if (name === "" || operator === "") throw invalid("invalid form of a variable");
    if (operator === "}") return value ?? "";
    if (/[#%]/.test(operator)) return trimmed(value ?? "", operator, until("}", true));
    if (operator.startsWith("/")) {
      const pattern = new RegExp(expressionOf(until("/", true)), operator === "//" ? "gs" : "s");
      const replacement = until("}");
      // Go's expressions skip an empty match that directly follows another match.
      let end = -1;
      return (value ?? "").replace(pattern, (match: string, at: number) => {
        const isSkipped = match === "" && at === end;
        end = at + match.length;
        return isSkipped ? "" : replacement;
      });
    }
    const other = until("}");
    const isSet = operator.startsWith(":") ? Boolean(value) : value !== undefined;
    if (operator.endsWith("+")) return isSet ? other : "";
    if (!isSet && operator.endsWith("?")) throw invalid(other || `${name} is not set`);
    return isSet ? (value ?? "") : other;
  }

  return until("");
}
