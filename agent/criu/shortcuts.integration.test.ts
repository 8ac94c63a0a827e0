/** Compares the answers of agent/c/criu/shortcuts with the kernel's. */

import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { release, tmpdir } from "node:os";

import { afterAll, beforeAll, expect, test } from "vitest";

import { testIf } from "../../test/ci/test-if.ts";
import { environmentOf } from "./criu-session.ts";
import { beginPlan, type Plan } from "./plan.ts";

const folder = mkdtempSync(`${tmpdir()}/godwit-shortcuts-`);
const [major = 0, minor = 0] = release().split(".").map(Number);
const canListMappings = existsSync("/sys/kernel/btf/vmlinux") && major * 100 + minor >= 601;

beforeAll(() => {
  const source = `${import.meta.dirname}/../c/criu/shortcuts/test/asks.c`;
  execFileSync("gcc", ["-rdynamic", "-o", `${folder}/asks`, source], { timeout: 60_000 });
});
afterAll(() => rmSync(folder, { recursive: true }));

function ask(what: string, isPreloaded = true): string {
  const plan: Plan = { imagesDir: folder, entries: [{ kind: "dump", text: "/" }] };
  beginPlan(plan);
  const env = isPreloaded ? environmentOf(plan) : {};
  return execFileSync(`${folder}/asks`, [what], {
    env,
    encoding: "utf8",
    maxBuffer: 2 ** 25,
    timeout: 60_000,
  });
}

testIf(canListMappings, "the kernel cannot list mappings with BPF")(
  "the short smaps has the kernel's mappings and flags, and nothing else",
  () => {
    const [short = "", whole = ""] = ask("smaps").split("\0");
    const wanted = whole
      .replaceAll(/Key: +/g, "Key: ")
      .split("\n")
      .filter((line) => /^([0-9a-f]+-|VmFlags:|ProtectionKey: [^0])/.test(line));
    expect(wanted.length).toBeGreaterThan(4_000);
    expect(short).not.toMatch(/^Rss:/m);
    expect(short.split("\n").slice(0, -1)).toEqual(wanted);
  },
);

test("a descriptor counts as the file that epoll watches only if the kernel would say so", () => {
  expect(ask("epoll")).toBe("plain 1\nreplaced 0\ntwice 1\nreopened 0\nelsewhere 0\n");
  expect(ask("epoll")).toBe(ask("epoll", false));
});

test("each stop of a traced process is reported once, in whatever order they stop", () => {
  const reported = ask("waits").trim().split("\n").map(Number);
  expect(reported.toSorted((a, b) => a - b)).toEqual(Array.from({ length: 200 }, (_, at) => at));
});
