/** Runs an agent that reads `withoutShortcuts` from a file of its own at SIGWINCH. A restart would make its next moves slow. */

import { readFileSync } from "node:fs";

import { rewrite } from "../churn/fixture/planted-agent.ts";
import { stateDir } from "../faults/fixture/state-dir.ts";

const shortcutsOff: string[] = [];
Object.assign(globalThis, { shortcutsOff });
process.on("SIGWINCH", () =>
  shortcutsOff.splice(0, Infinity, ...readFileSync(`${stateDir}/shortcuts-off`, "utf8").split(" ")),
);
const line = "withoutShortcuts as Shortcut[] | undefined";
rewrite({
  name: "switching",
  what: "",
  rewrites: [{ file: "agent/config.ts", line, instead: "shortcutsOff" }],
});
await import("../../agent/main.ts");
