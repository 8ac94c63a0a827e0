import { mkdtempDisposableSync, readdirSync } from "node:fs";

import { expect, test } from "vitest";

import { mustRun } from "../../shared/programs/command.ts";
import { examineFastPaths } from "./fast-paths.ts";
import { type Finding, lineOf } from "../../proto/contract/verdict.ts";

const textOf = (findings: readonly Finding[]): string => findings.map(lineOf).join("\n");

test("a data folder without a disk and a slow way of tracking are named with their costs, and nothing is left", async () => {
  using folder = mkdtempDisposableSync("/dev/shm/godwit-doctor-");
  const text = textOf(await examineFastPaths({ folder: folder.path, config: { writeTracking: "compare" } }));
  expect(text).toMatch(/warning +tracking .*the configuration says so.*reads all memory/);
  expect(text).toMatch(/warning +large files .*not ext4.*hashed whole/);
  expect(text).toMatch(/warning +data disk .*I\/O limits\n.*zvol/);
  expect(readdirSync(folder.path)).toEqual([]);
});

test("a kernel without BTF is found by the probes, whatever its version is", async () => {
  const script = `const { examineFastPaths } = await import("${import.meta.dirname}/fast-paths.ts");
    console.log(JSON.stringify(await examineFastPaths({ folder: "/var/lib", config: {} })));`;
  const hiding = 'mount -t tmpfs none /sys/kernel && exec "$@"';
  const { stdout } = await mustRun("unshare", [
    "--mount",
    "sh",
    "-c",
    hiding,
    "-",
    process.execPath,
    "-e",
    script,
  ]);
  const findings = JSON.parse(stdout) as Finding[];
  expect(findings.filter(({ cure }) => cure.includes("BTF")).map(({ check }) => check)).toEqual([
    "crowds",
    "connections",
    "large files",
    "native AIO",
  ]);
  expect(textOf(findings)).toContain("this kernel cannot list tasks with BPF");
});
