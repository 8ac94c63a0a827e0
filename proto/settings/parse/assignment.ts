/** Parses NAME=VALUE arguments that may be given several times. Pure. */

import { malformed } from "../../../shared/error.ts";

export type Assignments = Record<string, string>;

/**
 * Adds an assignment to the earlier ones, replacing one of the same name.
 * @param what "variable" or "label", for error messages.
 */
export function addAssignment(text: string, before: Assignments, what: string): Assignments {
  const at = text.indexOf("=");
  if (at < 1) throw malformed(what, text, "NAME=VALUE");
  return { ...before, [text.slice(0, at)]: text.slice(at + 1) };
}

/** Like `addAssignment`. A name alone gets its value from `environment`, and is left out if it has none there. */
export function addVariable(text: string, before: Assignments, environment: NodeJS.ProcessEnv): Assignments {
  if (!/^[^\s=]+$/.test(text)) return addAssignment(text, before, "variable");
  const value = Object.hasOwn(environment, text) ? environment[text] : undefined;
  return value === undefined ? { ...before } : { ...before, [text]: value };
}
