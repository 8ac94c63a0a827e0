/** Determines the effect of each key in the agent's and the API's configuration in one source tree. */

import { readFile } from "node:fs/promises";
import { join } from "node:path";

type Read = (text: string) => unknown;
/** For each key of the file, the settings that depend on it. Undefined means that the key is required. */
export type Effects = { readonly [key: string]: readonly string[] | undefined };

const leavesOf = (value: unknown): string[] =>
  typeof value === "object" && value !== null ? Object.values(value).flatMap(leavesOf) : [String(value)];

export function effectsOf(read: Read, text: string): Effects {
  const all = JSON.parse(text) as { readonly [key: string]: unknown };
  const full = leavesOf(read(text));
  return Object.fromEntries(
    Object.keys(all).map((key) => {
      try {
        const rest = leavesOf(read(JSON.stringify({ ...all, [key]: undefined })));
        return [key, full.filter((leaf) => !rest.includes(leaf))];
      } catch {
        return [key, undefined];
      }
    }),
  );
}

export interface Configurations {
  readonly agent: Effects;
  readonly api: Effects;
}

export async function configurationsOf(
  folder: string,
  readAgent: Read,
  readApi: Read,
): Promise<Configurations> {
  const text = (file: string): Promise<string> => readFile(join(folder, file), "utf8");
  return {
    agent: effectsOf(readAgent, await text("agent.json")),
    api: effectsOf(readApi, await text("api.json")),
  };
}
