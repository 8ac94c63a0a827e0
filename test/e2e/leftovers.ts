/**
 * Takes down the clusters that tests have left: before a run those of runs that were killed, and after it those of its
 * own pool. Vitest calls `setup` and `teardown`.
 */

import { randomBytes } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, rmdirSync, rmSync } from "node:fs";
import { join } from "node:path";

import { devDown } from "../../services/dev/mod.ts";

export const DATA_FOLDER = "/var/lib";
/** The folders of a run have its process id in their names. */
const OF_TESTS = /^godwit-test-(\d+)-/;
const RUNNER = "GODWIT_TEST_RUNNER";

/** Returns the id of the process that lasts as long as this run. Vitest's workers end before that. */
export const runnerPid = (): number => Number(process.env[RUNNER] ?? process.pid);

export const newDataDir = (): string =>
  join(DATA_FOLDER, `godwit-test-${runnerPid()}-${randomBytes(3).toString("hex")}`);

export const poolFolder = (pid: number): string => join(DATA_FOLDER, `godwit-test-${pid}-pool`);

async function removeFoldersOf(isOver: (pid: number) => boolean): Promise<string[]> {
  const removed: string[] = [];
  for (const name of readdirSync(DATA_FOLDER)) {
    const [folder, pid] = [join(DATA_FOLDER, name), Number(OF_TESTS.exec(name)?.[1])];
    if (Number.isNaN(pid) || !isOver(pid)) continue;
    if (folder === poolFolder(pid)) {
      for (const entry of readdirSync(folder)) rmSync(join(folder, entry));
      rmdirSync(folder);
    } else removed.push(...(await devDown(folder)));
  }
  return removed;
}

export async function setup(): Promise<void> {
  const removed = await removeFoldersOf((pid) => !existsSync(`/proc/${pid}`));
  if (removed.length > 0)
    process.stdout.write(`removed what earlier runs have left: ${removed.join(", ")}\n`);
  process.env[RUNNER] = String(process.pid);
  mkdirSync(poolFolder(process.pid), { recursive: true });
}

export async function teardown(): Promise<void> {
  await removeFoldersOf((pid) => pid === process.pid);
}
