import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { afterEach, beforeEach, expect, test } from "vitest";

import { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { etcFiles, fillEtc, removeUnchangedEtc, takeOverEtc } from "./etc-files.ts";

const identity = {
  address: "10.80.0.7/16",
  containerId: "00000000000000ab",
  spec: ContainerSpec.fromPartial({ name: "db" }),
};
let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "godwit-etc-"));
});
afterEach(() => rmSync(root, { recursive: true }));
const read = (name: string): string => readFileSync(`${root}/etc/${name}`, "utf8");

test("localhost and the container's own name resolve, and its machine id is its own", () => {
  fillEtc(root, identity);
  expect(read("hosts")).toMatch(/^127\.0\.0\.1\tlocalhost$/m);
  expect(read("hosts")).toMatch(/^10\.80\.0\.7\tdb$/m);
  expect(read("hostname")).toBe("db\n");
  expect(read("machine-id")).toMatch(/^[0-9a-f]{32}\n$/);
  const other = etcFiles({ ...identity, containerId: "00000000000000cd" });
  expect(other.get("machine-id")).not.toBe(read("machine-id"));
});

test("a host name that the user chose resolves, and the container's name still does", () => {
  const spec = ContainerSpec.fromPartial({ name: "db", hostname: "db.example.org" });
  fillEtc(root, { ...identity, spec });
  expect(read("hosts")).toMatch(/^10\.80\.0\.7\tdb\.example\.org db$/m);
  expect(read("hostname")).toBe("db.example.org\n");
});

test("files with content stay as they are, and empty ones are filled", () => {
  mkdirSync(`${root}/etc`);
  writeFileSync(`${root}/etc/hosts`, "10.0.0.1 mine\n");
  writeFileSync(`${root}/etc/machine-id`, "");
  fillEtc(root, identity);
  expect(read("hosts")).toBe("10.0.0.1 mine\n");
  expect(read("machine-id")).toBe(etcFiles(identity).get("machine-id"));
});

test("an image's files give way to the container's own identity, but not those that it has written", () => {
  for (const etc of ["etc", "upper/etc"]) {
    mkdirSync(`${root}/${etc}`, { recursive: true });
    writeFileSync(`${root}/${etc}/hostname`, "chosen\n");
  }
  writeFileSync(`${root}/etc/hosts`, "127.0.0.1 localhost\n10.80.0.2\tdb # before\n10.0.0.1 mine");
  writeFileSync(`${root}/etc/machine-id`, "of the builder");
  fillEtc(root, { ...identity, spec: ContainerSpec.create({ name: "db", sandbox: {} }) }, `${root}/upper`);
  expect(read("hosts")).toBe(`${etcFiles(identity).get("hosts")}10.0.0.1 mine\n`);
  expect(read("machine-id")).toBe(etcFiles(identity).get("machine-id"));
  expect(read("hostname")).toBe("chosen\n");
});

test("the next container on a layer gets its own identity, and keeps what users have written", () => {
  const given = `${root}/given`;
  mkdirSync(given);
  takeOverEtc(root, identity, given);
  fillEtc(root, identity);
  writeFileSync(`${root}/etc/hosts`, `${read("hosts")}10.0.0.1 mine\n`);
  writeFileSync(`${root}/etc/hostname`, "chosen\n");
  const next = { address: "10.80.0.8/16", containerId: "cd", spec: ContainerSpec.create({ name: "next" }) };
  takeOverEtc(root, next, given);
  expect(read("hosts")).toBe(`${etcFiles(next).get("hosts")}10.0.0.1 mine\n`);
  expect(read("machine-id")).toBe(etcFiles(next).get("machine-id"));
  expect(read("hostname")).toBe("chosen\n");
});

test("files that nobody changed are removed from a layer that is kept, and all others stay", () => {
  fillEtc(root, identity);
  removeUnchangedEtc(root, identity);
  expect(readdirSync(root)).toEqual([]);
  fillEtc(root, identity);
  writeFileSync(`${root}/etc/hosts`, `${read("hosts")}10.0.0.1 mine\n`);
  removeUnchangedEtc(root, identity);
  expect(readdirSync(`${root}/etc`)).toEqual(["hosts"]);
});

test("a link in place of /etc is neither followed out of the layer nor removed", () => {
  const outside = mkdtempSync(join(tmpdir(), "godwit-outside-"));
  try {
    symlinkSync(outside, `${root}/etc`);
    fillEtc(root, identity);
    expect(readdirSync(outside)).toEqual([]);
    fillEtc(outside, identity);
    removeUnchangedEtc(root, identity);
    expect(existsSync(`${outside}/etc/hosts`)).toBe(true);
    expect(readdirSync(root)).toEqual(["etc"]);
  } finally {
    rmSync(outside, { recursive: true });
  }
});
