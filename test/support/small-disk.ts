/** Gives a test a disk that it can fill quickly. */

import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";

import { onTestFinished } from "vitest";

import { unmountAndRemove } from "../../agent/native/remove-tree.ts";
import { mustRun } from "../../shared/programs/command.ts";

/** Mounts 40 MiB until the test ends. `sh` runs a script in that folder, and returns its output. */
export async function smallDisk(): Promise<{ folder: string; sh: (script: string) => Promise<string> }> {
  const folder = mkdtempSync(`${tmpdir()}/godwit-small-disk-`);
  onTestFinished(() => unmountAndRemove(folder));
  await mustRun("mount", ["-t", "tmpfs", "-o", "size=40m", "host", folder]);
  const sh = async (script: string): Promise<string> =>
    (await mustRun("sh", ["-ec", `cd "$0"; ${script}`, folder])).stdout;
  return { folder, sh };
}
