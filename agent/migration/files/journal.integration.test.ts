import { spawn } from "node:child_process";
import { hash } from "node:crypto";
import { once } from "node:events";
import { closeSync, linkSync, mkdirSync, openSync, readFileSync, writeFileSync, writeSync } from "node:fs";
import { release } from "node:os";
import { setImmediate, setTimeout as delay } from "node:timers/promises";

import fc from "fast-check";
import { describe, expect, test, vi } from "vitest";

import { testIf } from "../../../test/ci/test-if.ts";
import { mount } from "../../../shared/linux/process.ts";
import { unmountBelow } from "../../native/remove-tree.ts";
import { applyDeletions, applyLayer } from "../../runtime/layer/apply.ts";
import { isPortable } from "../../runtime/layer/attributes.ts";
import { Journal } from "../../runtime/layer/journal.ts";
import { decodePaths } from "../../runtime/layer/paths.ts";
import { portrait, temporaryFolder } from "../../runtime/layer/testing/tree.ts";
import { findWriters, type Writers } from "../../runtime/layer/writers.ts";
import { estimateTree } from "./estimate.ts";
import { anyOperation, LARGE_BYTES, type Operation, Program } from "./testing/file-operations.ts";
import { TreeCopy, type TreeSink } from "./tree-copy.ts";

const signal = new AbortController().signal;
const [major = 0, minor = 0] = release().split(".").map(Number);
const hasJournal = major * 100 + minor >= 605;
const NO_JOURNAL = "overlayfs reports writes to fanotify only from Linux 6.5 on";
const OVERFLOW = "the journal of changed files has overflowed";
const UNKNOWN_NAME = "a file is open whose name is not known";

type Kind = "overlay" | "tmpfs";

/** Makes a mount with some files, a program that changes them, and a copy that writes into a second folder. */
async function scene(kind: Kind) {
  await using undo = new AsyncDisposableStack();
  const { path: top } = undo.use(await temporaryFolder());
  const at = (name: string): string => `${top}/${name}`;
  for (const name of ["lower", "upper", "work", "mount", "copy"]) mkdirSync(at(name));
  undo.defer(() => unmountBelow(at("mount")));
  const fill = (folder: string): void => {
    mkdirSync(`${folder}/d/e`, { recursive: true });
    for (const name of ["a", "d/a", "d/e/a"]) writeFileSync(`${folder}/${name}`, name);
  };
  fill(at("lower"));
  const layers = `lowerdir=${at("lower")},upperdir=${at("upper")},workdir=${at("work")},volatile`;
  mount(kind, at("mount"), kind, 0, kind === "overlay" ? layers : "");
  if (kind === "tmpfs") fill(at("mount"));
  writeFileSync(at("mount/large"), Buffer.alloc(LARGE_BYTES, "content"));
  const program = undo.use(new Program(at("mount")));
  const sink: TreeSink = {
    write: (_kind, deleted) => applyDeletions(at("copy"), decodePaths(deleted)),
    writePieces: async (_kind, tar) =>
      (await applyLayer(at("copy"), (async function* () { yield* tar; })(), { signal })).entries, // prettier-ignore
  };
  /** Says why the copy has taken slower ways. */
  const reasons: string[] = [];
  const logger = { info: (fields: unknown) => void reasons.push((fields as { reason: string }).reason) };
  const folder = at(kind === "overlay" ? "upper" : "mount");
  const tree = { name: "", folder, place: at("mount").slice(1), isInMemory: kind === "tmpfs" };
  const copy = undo.use(new TreeCopy(tree, sink, { logger, makesBatches: true }));
  const lines = (root: string): string[] =>
    portrait(root, (name) => !isPortable(name)).map((line) =>
      line.length > 200 ? `${line.slice(0, 100)} ${hash("sha1", line)}` : line,
    );
  const run = (kind: Operation["kind"], path = "", number = 1, other = ""): void =>
    program.run({ kind, path, number, other });
  const portraits = { copy: () => lines(at("copy")), tree: () => lines(folder) };
  return Object.assign(undo.move(), { at, portraits, copy, tree, program, reasons, run });
}

/** Lets all stamps settle, so that only the journal tells of later changes. A tick of the kernel's clock is enough for that. */
async function settled(): Promise<Writers> {
  await delay(14);
  const writers = await findWriters([process.pid]);
  return { ...writers, lookedAtMs: writers.lookedAtMs + 40 };
}

const bytesRead = (): number => Number(/^rchar: (\d+)/.exec(readFileSync("/proc/self/io", "utf8"))?.[1]);

describe.each<Kind>(["overlay", "tmpfs"])("%s", (kind) => {
  test(
    "after any changes, between passes and during them, the copy equals the tree",
    { timeout: 600_000 },
    async () => {
      const operations = fc.array(anyOperation, { maxLength: 16, size: "max" });
      const round = fc.record({ between: operations, during: fc.oneof(fc.constant([]), operations) });
      const rounds = fc.array(round, { minLength: 2, maxLength: 4 });
      const property = fc.asyncProperty(rounds, operations, fc.nat(3), async (passes, last, host) => {
        using start = vi.spyOn(Journal, "start");
        // One run in four is that of a host without a journal.
        if (host === 3) start.mockRejectedValue(new Error("an older kernel"));
        await using now = await scene(kind);
        for (const [index, { between, during }] of passes.entries()) {
          for (const operation of between) now.program.run(operation);
          const writers = during.length === 0 ? await settled() : await findWriters([process.pid]);
          const pass = index === 0 ? now.copy.sendAll(writers, signal) : now.copy.catchUp(writers, signal);
          for (const operation of during) now.program.run(await setImmediate(operation));
          await pass;
        }
        for (const operation of last) now.program.run(operation);
        await now.copy.sendChange(await settled(), signal);
        expect(now.portraits.copy()).toEqual(now.portraits.tree());
        expect(now.reasons.includes("an older kernel")).toBe(host === 3);
        expect(now.reasons).not.toContain("a file has gone without an entry in the journal");
      });
      await fc.assert(property, { numRuns: Number(process.env["GODWIT_FILE_RUNS"] ?? 12) });
    },
  );

  testIf(hasJournal, NO_JOURNAL)(
    "the freeze looks only at what has changed, and afterwards finds a name that CRIU has made",
    async () => {
      await using now = await scene(kind);
      for (let file = 0; file < 300; file += 1) now.run("create", `d/${file}`);
      await now.copy.sendAll(await settled(), signal);
      // Whoever looks into this mount finds other content, but no event tells of it.
      mount("tmpfs", now.at(kind === "overlay" ? "upper/d" : "mount/d"), "tmpfs", 0, "");
      try {
        now.run("create", "b");
        expect(await now.copy.sendChange(await settled(), signal)).toBe(["b", "."].length);
        expect(await now.copy.sendRest(false, signal)).toBe(0);
      } finally {
        await unmountBelow(now.at(kind === "overlay" ? "upper/d" : "mount/d"));
      }
      linkSync(now.at("mount/large"), now.at("mount/link_remap.4"));
      await now.copy.sendRest(false, signal);
      expect(now.portraits.copy()).toEqual(now.portraits.tree());
      expect(now.reasons).toEqual([]);
    },
  );

  testIf(hasJournal, NO_JOURNAL)(
    "after an overflow the tree is scanned, and a write through a mapping that has gone is found",
    async () => {
      await using now = await scene(kind);
      now.run("map", "a");
      await now.copy.sendAll(await settled(), signal);
      // The kernel merges equal events, but not those about different names.
      const queued = Number(readFileSync("/proc/sys/fs/fanotify/max_queued_events", "utf8"));
      for (let name = 0; name <= queued / 2; name += 1) {
        now.run("rename", name === 0 ? "large" : `${name}`, 0, `${name}-`);
        now.run("rename", `${name}-`, 0, `${name + 1}`);
      }
      for (const operation of ["writeMapped", "closeAll", "remove"] as const) now.run(operation, "d/a", 3);
      now.run("map", "d/e/a");
      now.run("closeAll");
      await now.copy.sendChange(await settled(), signal);
      expect(now.portraits.copy()).toEqual(now.portraits.tree());
      expect(now.reasons).toEqual([OVERFLOW]);
    },
  );

  testIf(hasJournal, NO_JOURNAL)(
    "a file that is only on its way through a unix socket makes the freeze scan",
    async () => {
      await using now = await scene(kind);
      await now.copy.sendAll(await settled(), signal);
      const script = `import socket, sys
a, b = socket.socketpair(); socket.send_fds(a, [b"x"], [0]); print(flush=True); sys.stdin.read()`;
      const child = now.use(spawn("python3", ["-c", script]));
      await once(child.stdout, "data");
      await now.copy.sendChange(await findWriters([child.pid ?? 0]), signal);
      expect(now.reasons).toEqual([UNKNOWN_NAME]);
    },
  );

  test.each<[string, Operation["kind"][], Operation["kind"][]]>([
    ["a mapping that has come and gone", [], ["open", "mapBriefly", "closeAll"]],
    ["a mapping that has gone, of a file that stays open", ["open"], ["mapBriefly"]],
    ["a page that was dirty when it was sent", ["map"], ["writeMapped"]],
    ["AIO", [], ["open", "writeByAio"]],
  ])("a write without an event of its own is found: %s", async (_name, before, after) => {
    await using now = await scene(kind);
    for (const operation of before) now.run(operation, "large", 3);
    await now.copy.sendAll(await settled(), signal);
    for (const operation of after) now.run(operation, "large", 6);
    await now.copy.sendChange(await settled(), signal);
    expect(now.portraits.copy()).toEqual(now.portraits.tree());
  });

  testIf(hasJournal, NO_JOURNAL)(
    "the forecast counts no scan, and hashes only for what is open in a tmpfs",
    async () => {
      await using now = await scene(kind);
      const estimate = async () => await estimateTree(now.tree, await settled(), signal);
      expect(await estimate()).toMatchObject({ scannedFiles: 0, hashedBytes: 0 });
      now.run("map", "large");
      expect((await estimate()).hashedBytes).toBe(kind === "tmpfs" ? 2 * LARGE_BYTES : 0);
    },
  );
});

test("a mapped file of the image is compared although the name by which it was opened is gone", async () => {
  await using now = await scene("overlay");
  now.run("map", "a");
  now.run("link", "a", 0, "b");
  now.run("remove", "a");
  await now.copy.sendAll(await settled(), signal);
  now.run("writeMapped", "", 3);
  await now.copy.sendChange(await settled(), signal);
  expect(now.portraits.copy()).toEqual(now.portraits.tree());
});

testIf(hasJournal, NO_JOURNAL)(
  "the freeze reads only the written parts of a large file, however they were written",
  async () => {
    await using now = await scene("overlay");
    const sizeBytes = 48 * 1024 * 1024;
    const file = now.adopt(openSync(now.at("mount/large"), "w"), closeSync);
    writeSync(file, Buffer.alloc(sizeBytes, "content"));
    now.run("map", "large");
    now.run("open", "large", 0);
    await now.copy.sendAll(await settled(), signal);
    for (const [index, kind] of (
      ["write", "writeDirectly", "writeByAio", "writeMapped", "punch", "zero"] as const
    ).entries())
      now.run(kind, "large", 1_000 * index + 600);
    const [writers, before] = [await settled(), bytesRead()];
    await now.copy.sendChange(writers, signal);
    expect(bytesRead() - before).toBeLessThan(sizeBytes / 2);
    expect(now.reasons).toEqual([]);
    expect(readFileSync(now.at("copy/large")).equals(readFileSync(now.at("upper/large")))).toBe(true);
  },
);
