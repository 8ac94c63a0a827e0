/** Gives this machine swap for the length of a run. */

import { execFileSync } from "node:child_process";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";

/** The path is fixed, so that a run finds and removes the file of an earlier one that was killed. */
const SWAP_FILE = "/var/lib/godwit-churn.swap";
const SWAP_BYTES = 256 * 1024 * 1024;

const swapAreas = (): string[] => readFileSync("/proc/swaps", "utf8").trim().split("\n").slice(1);
const run = (program: string, ...args: string[]): void =>
  void execFileSync(program, [...args, SWAP_FILE], {
    env: { PATH: `${process.env["PATH"]}:/usr/sbin:/sbin` },
    timeout: 300_000,
  });

export const hasSwap = (): boolean => swapAreas().length > 0;

function removeSwap(): void {
  if (swapAreas().some((line) => line.startsWith(`${SWAP_FILE} `))) run("swapoff");
  if (existsSync(SWAP_FILE)) rmSync(SWAP_FILE);
}

export function addSwap(): Disposable {
  removeSwap();
  using undo = new DisposableStack();
  undo.defer(removeSwap);
  writeFileSync(SWAP_FILE, "", { mode: 0o600 });
  run("fallocate", "--length", `${SWAP_BYTES}`);
  run("mkswap");
  run("swapon");
  return undo.move();
}
