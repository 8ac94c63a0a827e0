/**
 * Names, messages and the like come from containers, agents and other users. Where they are shown, they must not move
 * the cursor, change colours or reverse the direction of a line. Pure.
 */

const COMMANDS =
  // oxlint-disable-next-line no-control-regex
  /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]/g;

export const harmless = (text: string): string => text.replace(COMMANDS, " ");

/** Escapes these characters in a JSON text, which leaves its value unchanged. */
export const harmlessJson = (json: string): string =>
  json.replace(COMMANDS, (found) => `\\u${found.charCodeAt(0).toString(16).padStart(4, "0")}`);
