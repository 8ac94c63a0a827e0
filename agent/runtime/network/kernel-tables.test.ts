import { mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";

import { expect, test } from "vitest";

import { enlargeTables, SIZES_FOR_ISOLATED } from "./kernel-tables.ts";

test("the kernel's tables are enlarged, never shrunk, and only by a host that owns its kernel", () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "godwit-tables-"));
  const enlarged = (name: string, from: string): string => {
    const file = join(folder.path, name);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, from);
    expect(enlargeTables(SIZES_FOR_ISOLATED, folder.path)).toEqual([]);
    return readFileSync(file, "utf8");
  };
  expect(enlarged("kernel/pty/max", "4096\n")).toBe("4096\n");
  expect(enlarged("net/ipv4/neigh/default/gc_thresh3", "1024\n")).toBe("131072");
  expect(enlarged("net/ipv4/neigh/default/gc_thresh3", "262144\n")).toBe("262144\n");
  expect(enlarged("kernel/pty/max", "4096\n")).toBe("262144");
  mkdirSync(join(folder.path, "fs/aio-max-nr"), { recursive: true });
  expect(enlargeTables(SIZES_FOR_ISOLATED, folder.path)).toEqual([expect.stringMatching(/^fs\/aio-max-nr=/)]);
});
