import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { chmodSync, chownSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";

import { expect, test } from "vitest";

import { paddingOf } from "../../../shared/tar/block.ts";
import { SPECIAL_TYPE } from "../../../shared/tar/pax.ts";
import { parseAcl } from "../../../shared/tar/posix-acl.ts";
import { setAttribute } from "../../native/files.ts";
import { unmountBelow } from "../../native/remove-tree.ts";
import { applyLayer } from "./apply.ts";
import { packLayer } from "./pack.ts";
import { BATCH_TYPE } from "./small-files.ts";
import type { EntryStamp } from "./stamp.ts";
import { encodeTarHeader, TAR_END } from "../../../shared/tar/write.ts";
import { gather, once, portrait, temporaryFolder } from "./testing/tree.ts";

const signal = new AbortController().signal;

test("batches give the same files and stamps as a member for each, and take less room", async () => {
  await using source = await temporaryFolder();
  await using target = await temporaryFolder();
  for (let at = 0; at < 600; at += 1)
    writeFileSync(`${source.path}/${at}`, randomBytes(at % 30 === 1 ? 130_900 + at : at));
  chownSync(`${source.path}/7`, 12, 34);
  chmodSync(`${source.path}/7`, 0o6751);
  // New files would inherit this, but these are older.
  const acl = parseAcl("user::rwx,user:5:r--,group::r--,mask::r--,other::---").value;
  setAttribute(Buffer.from(source.path), "system.posix_acl_default", acl);
  const pack = async (makesBatches: boolean) => {
    const sent = new Map<string, EntryStamp>();
    const options = { signal, tolerateVanished: true, lookedAtMs: Date.now() + 100, sent, makesBatches };
    return { sent, tar: await gather(packLayer(source.path, "all", options)) };
  };
  const [single, batched] = [await pack(false), await pack(true)];
  expect(Object.fromEntries(batched.sent)).toEqual(Object.fromEntries(single.sent));
  expect(single.tar.byteLength - batched.tar.byteLength).toBeGreaterThan(600 * 1024);
  await applyLayer(target.path, once(batched.tar), { signal });
  expect(portrait(target.path)).toEqual(portrait(source.path));
});

/** Returns a tar with a batch of one file, which has `bytes` bytes and claims to have `claimed`. */
function tarOf(folder: string, name: string, bytes = 1, claimed = bytes): AsyncIterable<Uint8Array> {
  const head = Buffer.from(Uint32Array.of(1, 0, 0, claimed, 0o644, 0, 0).buffer);
  const body = Buffer.concat([head, Buffer.alloc(bytes, "x"), Buffer.from(name)]);
  const member = { name: folder, mode: 0, uid: 0, gid: 0, mtimeNs: 0n, bodyBytes: body.length };
  const header = encodeTarHeader({ ...member, type: "file", pax: { [SPECIAL_TYPE]: BATCH_TYPE } });
  return once(Buffer.concat([header, body, Buffer.alloc(paddingOf(body.length)), TAR_END]));
}

test("a batch from another host stays within its bytes and its layer", async () => {
  await using top = await temporaryFolder();
  const layer = `${top.path}/layer`;
  mkdirSync(layer);
  symlinkSync("..", `${layer}/up`);
  symlinkSync("../made", `${layer}/link`);
  const names = ["../made", "up/made", ".", "", "a\0b"].map((name) => tarOf(".", name));
  for (const tar of [...names, tarOf("up", "made"), tarOf("..", "made"), tarOf(".", "a", 1, 2 ** 31)])
    await expect(applyLayer(layer, tar, { signal })).rejects.toThrow(/refused the entry|is damaged/);
  expect(await applyLayer(layer, tarOf(".", "link"), { signal })).toEqual({ entries: 1, bytes: 1 });
  expect(readdirSync(top.path)).toEqual(["layer"]);
});

test("a batch that does not fit says that the disk is full", async () => {
  await using disk = await temporaryFolder();
  execFileSync("mount", ["-t", "tmpfs", "-o", "size=8k", "tmpfs", disk.path]);
  await using _ = { [Symbol.asyncDispose]: () => unmountBelow(disk.path) };
  await expect(applyLayer(disk.path, tarOf(".", "a", 9_000), { signal })).rejects.toThrow("is full");
});
