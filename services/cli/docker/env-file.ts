/** Parses the files of `run --env-file` by Docker's rules. Unlike in a .env file, quotes are part of a value. Pure. */

import { GodwitError } from "../../../shared/error.ts";
import { addVariable } from "../../../proto/settings/parse/assignment.ts";

export const MAX_ENV_FILE_BYTES = 2 ** 20;

/** @param environment A line with only a name takes its value from here. */
export function parseEnvFile(
  text: string,
  file: string,
  environment: Readonly<Record<string, string | undefined>>,
): Record<string, string> {
  const entries = text.split(/\r?\n/).flatMap((whole, at) => {
    const line = whole.trimStart();
    if (line === "" || line.startsWith("#")) return [];
    // The line is not shown, because it may hold a secret.
    if (!/^[^\s=]+(=|$)/.test(line)) {
      const why = line.startsWith("export ")
        ? 'leave out "export"'
        : "use NAME=VALUE, without spaces in the name";
      throw new GodwitError("invalid", `${file}:${at + 1}: invalid variable; ${why}`);
    }
    return Object.entries(addVariable(line, {}, environment));
  });
  return Object.fromEntries(entries);
}
