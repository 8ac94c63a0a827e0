import { execFileSync } from "node:child_process";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { expect, test } from "vitest";
import { FilesSum } from "./verify.ts";

test("the sum of a tar changes with every change to its files, and not with the run of tar", () => {
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-sum-`);
  const sumAfter = (change: string): string => {
    const script = `${change}; tar -c --sparse --format=posix --sort=name --mtime=@0 .`;
    const tar = execFileSync("sh", ["-ec", script], { cwd: folder.path, timeout: 10_000 });
    const sum = new FilesSum();
    for (let at = 0; at < tar.length; at += 700) sum.add(tar.subarray(at, at + 700));
    return sum.end();
  };
  const first = sumAfter("echo a > file; truncate -s 1G sparse; echo end >> sparse");
  expect(sumAfter("true")).toBe(first);
  const changes = [
    "echo b > file",
    "chmod 600 file",
    "mv file other",
    "truncate -s 2G sparse",
    "ln other link",
    "rm other",
  ];
  expect(new Set([first, ...changes.map(sumAfter)]).size).toBe(changes.length + 1);
});
