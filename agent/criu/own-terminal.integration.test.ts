/** Tests how agent/c/sockets/terminal-queues.c finds a terminal below a root whose files a container has chosen. */

import { execFileSync } from "node:child_process";
import {
  closeSync,
  mkdirSync,
  mkdtempDisposableSync,
  readlinkSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename } from "node:path";

import koffi from "koffi";
import { expect, test } from "vitest";

import { openTerminal } from "../native/pty.ts";

test("a terminal is found in its place, but no link or file is taken for it", () => {
  using stack = new DisposableStack();
  const { path } = stack.use(mkdtempDisposableSync(`${tmpdir()}/godwit-terminal-`));
  const source = `${import.meta.dirname}/../c/sockets/terminal-queues.c`;
  execFileSync("gcc", ["-shared", "-fPIC", "-o", `${path}/queues.so`, source], { timeout: 60_000 });
  const findSlave = koffi.load(`${path}/queues.so`).func("int find_slave(const char *root, int number)");
  const { master, slave } = openTerminal(24, 80);
  for (const end of [master, slave]) stack.adopt(end, closeSync);
  const name = readlinkSync(`/proc/self/fd/${slave}`);
  const find = (root: string): number => Number(findSlave(root, Number(basename(name))));
  for (const root of ["link", "file"]) mkdirSync(`${path}/${root}/dev/pts`, { recursive: true });
  symlinkSync(name, `${path}/link${name}`);
  writeFileSync(`${path}/file${name}`, "");

  expect(readlinkSync(`/proc/self/fd/${stack.adopt(find("/proc/self/root"), closeSync)}`)).toBe(name);
  expect([find(`${path}/link`), find(`${path}/file`)]).toEqual([-1, -1]);
});
