/** Describes every key of agent.json and api.json, with the descriptions in their source. */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";

import { SHORTCUTS } from "../../agent/criu/changes.ts";
import { API_KEYS } from "../../services/api/config.ts";
import { code, table } from "./markdown.ts";

/** Reads the members of the interface AgentConfig with their comments. */
function agentRows(): string[][] {
  const source = readFileSync(join(import.meta.dirname, "../../agent/config.ts"), "utf8");
  const [, members] = /^export interface AgentConfig \{\n(.*?)^\}/ms.exec(source) ?? [];
  assert(members !== undefined, "agent/config.ts has no interface AgentConfig");
  return [...members.matchAll(/^(?: {2}\/\*\*(.*?)\*\/\n)? {2}readonly (\w+)(\??):/gms)].map(
    ([, comment, key = "", optional]) => {
      assert(comment !== undefined, `give the key ${key} a comment in agent/config.ts`);
      const meaning = comment.replace(/\s*\n\s*\*?\s*/g, " ").trim();
      return [code(key), optional ? meaning : `${meaning} Required.`];
    },
  );
}

export const configurationPage = (): string[] => [
  "# Keys of agent.json and api.json",
  "Each file is one JSON object in `/etc/godwit`, and its paths are absolute. `godwit init` and `godwit join` write the required keys, and take\nothers from `--config`. A change takes effect when the daemon is restarted.",
  "## agent.json",
  "Each host has one, for `godwit-agent`. The agent logs a warning for an unknown key, and ignores it.",
  table(["key", "meaning"], agentRows()),
  `The shortcuts are ${SHORTCUTS.map(code).join(", ")}.`,
  "## api.json",
  "Each control machine has one, for `godwit-api`, which does not start with an unknown key. [Logins](../logins.md) explains `oidc`, and\n[monitoring](../monitoring.md) explains `hooks`.",
  table(
    ["key", "meaning"],
    Object.entries(API_KEYS).map(([key, meaning]) => [code(key), meaning]),
  ),
];
