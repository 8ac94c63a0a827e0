/**
 * Builds the commands of the python workloads in test/e2e/workload, which continuously check that what they
 * hold is unchanged.
 */

import { readdirSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

import type { TestCluster } from "./cluster.ts";
import { imagePath } from "./image-path.ts";

export const PYTHON_IMAGE = imagePath("python");

const sourceOf = (name: string): string =>
  readFileSync(fileURLToPath(new URL(`workload/${name}.py`, import.meta.url)), "utf8");
const HARNESS = sourceOf("harness");

export function kindsOf(group: string): string[] {
  return [...sourceOf(group).matchAll(/^@kind\ndef (\w+)/gm)].map((match) => match[1] ?? "");
}

/**
 * Returns the flags of `run` that slow a group's work down. At the full pace it takes all CPUs, and its moves take minutes. Three
 * groups measure time or count answers, and keep their pace.
 */
export const paceOf = (group: string): string[] =>
  process.env["GODWIT_LONG"] === "1" || ["times", "network", "sockets"].includes(group)
    ? []
    : ["--env", "PACE=8"];

/** Returns a container's command that runs these kinds of a group, each in its own process. */
export function workloadCommand(group: string, kinds: readonly string[]): string[] {
  // The harness and the kinds are one program, because the image contains neither.
  const program = [
    "import sys, types",
    "harness = types.ModuleType('harness'); sys.modules['harness'] = harness",
    `exec(compile(${JSON.stringify(HARNESS)}, 'harness.py', 'exec'), harness.__dict__)`,
    `exec(compile(${JSON.stringify(sourceOf(group))}, '${group}.py', 'exec'))`,
    "harness.main()",
  ].join("\n");
  return ["python3", "-u", "-c", program, ...kinds];
}

/**
 * Returns what a workload has written into a folder, by name. It is read on the host, so that reading does
 * not disturb the container.
 */
export function writtenBy(
  cluster: TestCluster,
  { node, id }: { readonly node: string; readonly id: string },
  folder: "ready" | "count" | "result",
): Record<string, string> {
  const path = `${cluster.dev.node(node).dataDir}/containers/${id}/upper/${folder}`;
  const found: Record<string, string> = {};
  try {
    // Incomplete files are named NAME.new.
    for (const name of readdirSync(path))
      if (!name.endsWith(".new")) found[name] = readFileSync(`${path}/${name}`, "utf8");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error; // not made yet
  }
  return found;
}

/** The text of a Python program that counts in shared memory. */
export const SHARER = readFileSync(new URL("workload/sharer.py", import.meta.url), "utf8");

/** The text of a Python program that tries what can be done with shared memory. */
export const LATE_SEGMENT = sourceOf("late-segment");

/** The text of a Python program whose processes get in each other's way during a restore. */
export const TWO_ROOTS = sourceOf("two-roots");
