import {
  linkSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { afterEach, beforeEach, expect, test } from "vitest";

import { makeNode } from "./files.ts";
import { fillInside, folderInside, procInside, readInside } from "./read-inside.ts";

const S_IFIFO = 0o10000;
let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "godwit-inside-"));
  mkdirSync(`${root}/etc`);
});
afterEach(() => {
  rmSync(root, { recursive: true });
});

const read = (path: string, mostBytes = 100): string | undefined =>
  readInside(root, path, mostBytes)?.toString();

test("a file is read whole, or not at all if it is larger than the limit", () => {
  writeFileSync(`${root}/etc/passwd`, "x".repeat(100));
  expect(read("/etc/passwd")).toBe("x".repeat(100));
  expect(read("/etc/passwd", 99)).toBeUndefined();
  expect(read("/etc/group")).toBeUndefined();
});

test("a symbolic link is resolved as in the container, and never leads out of it", () => {
  writeFileSync(`${root}/etc/own`, "own");
  const outside = `${root}.outside`;
  writeFileSync(outside, "the host's");
  try {
    symlinkSync("/etc/own", `${root}/etc/passwd`);
    symlinkSync(outside, `${root}/etc/absolute`);
    symlinkSync(`../../${root.split("/").pop()}.outside`, `${root}/etc/upwards`);
    symlinkSync(`/proc/self/root${outside}`, `${root}/etc/magic`);
    expect(read("/etc/passwd")).toBe("own");
    for (const path of ["/etc/absolute", "/etc/upwards", "/etc/magic", `../${root.split("/").pop()}.outside`])
      expect(read(path)).toBeUndefined();
  } finally {
    rmSync(outside);
  }
});

test("a FIFO or a folder is not read as a file", () => {
  makeNode(Buffer.from(`${root}/etc/passwd`), S_IFIFO | 0o600);
  expect(read("/etc/passwd")).toBeUndefined();
  mkdirSync(`${root}/etc/group`);
  expect(read("/etc/group")).toBeUndefined();
  linkSync(`${root}/etc/passwd`, `${root}/etc/shadow`);
  expect(read("/etc/shadow")).toBeUndefined();
});

test("a missing or empty file is written where the container would find it, and nothing outside", () => {
  const outside = mkdtempSync(join(tmpdir(), "godwit-outside-"));
  try {
    writeFileSync(`${outside}/empty`, "");
    symlinkSync(`${outside}/empty`, `${root}/etc/to-empty`);
    symlinkSync(`${outside}/new`, `${root}/etc/to-new`);
    symlinkSync(outside, `${root}/linked`);
    writeFileSync(`${root}/etc/own`, "");
    symlinkSync("/etc/own", `${root}/etc/to-own`);
    makeNode(Buffer.from(`${root}/etc/pipe`), S_IFIFO | 0o600);
    for (const name of ["to-empty", "to-new", "to-own", "pipe", "new"])
      fillInside(root, "/etc", name, `text of ${name}`);
    fillInside(root, "/linked", "new", "text");
    fillInside(root, "/made", "new", "text");
    expect(read("/etc/own")).toBe("text of to-own");
    expect(read("/etc/new")).toBe("text of new");
    expect(read("/made/new")).toBe("text");
    expect(readdirSync(outside)).toEqual(["empty"]);
    expect(lstatSync(`${outside}/empty`).size).toBe(0);
    fillInside(root, "/etc", "new", "other text");
    expect(read("/etc/new")).toBe("text of new");
  } finally {
    rmSync(outside, { recursive: true });
  }
});

test("a folder stays the one that was opened when it is renamed, and is never one of the host", () => {
  const outside = mkdtempSync(join(tmpdir(), "godwit-outside-"));
  try {
    symlinkSync(outside, `${root}/absolute`);
    expect(folderInside(root, "/absolute")).toBeUndefined();
    writeFileSync(`${root}/etc/own`, "own");
    using folder = folderInside(root, "/etc");
    renameSync(`${root}/etc`, `${root}/former`);
    symlinkSync(outside, `${root}/etc`);
    expect(lstatSync(`${folder?.path}/own`).size).toBe(3);
    writeFileSync(`${root}/file`, "");
    expect(folderInside(root, "/file")).toBeUndefined();
  } finally {
    rmSync(outside, { recursive: true });
  }
});

test("a container's /proc is used only if it is the kernel's", () => {
  using real = procInside("/");
  expect(readFileSync(`${real?.path}/self/comm`, "utf8")).not.toBe("");
  expect(procInside(root)).toBeUndefined();
  mkdirSync(`${root}/proc/1`, { recursive: true });
  // Opening this pipe would block until another process writes to it.
  makeNode(Buffer.from(`${root}/proc/1/stat`), S_IFIFO | 0o600);
  expect(procInside(root)).toBeUndefined();
  rmSync(`${root}/proc`, { recursive: true });
  symlinkSync("/proc", `${root}/proc`);
  expect(procInside(root)).toBeUndefined();
});

/**
 * Files that may use a container's root path: they only look up which files exist there, or pass the path on
 * to something that opens nothing in it.
 */
const NAMES_THE_ROOT = new Set([
  "agent/criu/forking.ts", // procInside
  "agent/sessions/exec/exec-request.ts", // readInside
  "agent/migration/copy/dump-options.ts", // stat of the kernel's files
  "agent/migration/copy/prepared-dump.ts", // for CRIU
  "agent/migration/self-test/self-test.ts", // the same
  "agent/migration/preflight/inspect.ts", // stat
  "agent/criu/watches.ts", // folderInside
  "agent/volumes/other-names.ts", // mountedInside
  "agent/sleep/remap-links.ts", // mountedInside
  "agent/sleep/volume-holds.ts", // readlink
]);

test("a container's root path is used only by the source files listed here", () => {
  const repo = new URL("../../", import.meta.url).pathname;
  const sources = readdirSync(`${repo}agent`, { recursive: true, encoding: "utf8" })
    .map((name) => `agent/${name}`)
    .filter((name) => name.endsWith(".ts") && !name.endsWith(".test.ts"));
  const reaching = sources.filter((name) =>
    /\/proc\/\$\{[^`]*\}\/(root|cwd)\b/.test(readFileSync(repo + name, "utf8")),
  );
  expect(new Set(reaching)).toEqual(NAMES_THE_ROOT);
});
