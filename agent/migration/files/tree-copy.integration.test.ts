import { randomBytes } from "node:crypto";
import {
  appendFileSync,
  chmodSync,
  chownSync,
  closeSync,
  linkSync,
  mkdirSync,
  openSync,
  renameSync,
  rmSync,
  symlinkSync,
  truncateSync,
  utimesSync,
  writeFileSync,
  writeSync,
} from "node:fs";
import { join } from "node:path";

import { expect, test } from "vitest";

import { RecordKind } from "../../../proto/gen/godwit/v1/stream.ts";
import { applyDeletions, applyLayer } from "../../runtime/layer/apply.ts";
import { decodePaths } from "../../runtime/layer/paths.ts";
import { scanLayer } from "../../runtime/layer/scan.ts";
import { portrait, temporaryFolder } from "../../runtime/layer/testing/tree.ts";
import type { Writers } from "../../runtime/layer/writers.ts";
import { readRecords } from "../../stream/records.ts";
import { senderInto } from "../../stream/testing/kept-sender.ts";
import { RecordWriter } from "../../stream/record-writer.ts";
import { collect, joinedBodies } from "../../stream/record-bodies.ts";
import { TreeCopy, type TreeState } from "./tree-copy.ts";

const signal = new AbortController().signal;
const nobody = (): Writers => ({ lookedAtMs: Date.now(), files: [], isComplete: true });
const logger = { info: () => undefined };

interface Copy {
  readonly pieces: Uint8Array[];
  readonly bytes: number;
  readonly frozenBytes: number;
  readonly state: TreeState;
}

/** Copies a tree like a checkpoint does: first while the container runs, which does `meanwhile`, and then frozen. */
async function copy(
  folder: string,
  base: TreeState | undefined,
  meanwhile: (tree: TreeCopy) => unknown,
): Promise<Copy> {
  const pieces: Uint8Array[] = [];
  const writer = new RecordWriter(senderInto(pieces));
  using tree = new TreeCopy({ name: "", folder, place: "" }, writer, { base, logger });
  await tree.sendAll(nobody(), signal);
  await meanwhile(tree);
  const frozenBytes = await tree.sendChange(nobody(), signal);
  await writer.end();
  return {
    frozenBytes,
    pieces,
    bytes: pieces.reduce((sum, { byteLength }) => sum + byteLength, 0),
    state: tree.state,
  };
}

async function apply({ pieces }: Copy, folder: string): Promise<void> {
  const iterator = readRecords((async function* () { yield* pieces; })())[Symbol.asyncIterator](); // prettier-ignore
  for (;;) {
    const next = await iterator.next();
    if (next.done === true) return;
    const { header, body } = next.value;
    if (header.kind === RecordKind.LAYER)
      await applyLayer(folder, joinedBodies({ body, header }, iterator), { signal });
    if (header.kind === RecordKind.LAYER_DELETIONS)
      await applyDeletions(folder, decodePaths(await collect(body)));
  }
}

const MIB = 1024 * 1024;

test("each copy sends only what differs from the previous one, and together they reproduce the tree", async () => {
  await using temporary = await temporaryFolder();
  const [from, to] = [join(temporary.path, "from"), join(temporary.path, "to")];
  mkdirSync(from);
  mkdirSync(to);
  const at = (name: string): string => join(from, name);
  const write = (name: string, offset: number, bytes: Buffer): void => {
    const descriptor = openSync(at(name), "r+");
    writeSync(descriptor, bytes, 0, bytes.byteLength, offset);
    closeSync(descriptor);
  };
  mkdirSync(at("folder/deep"), { recursive: true });
  writeFileSync(at("folder/small"), "one");
  writeFileSync(at("folder/deep/other"), "same");
  writeFileSync(at("large"), randomBytes(8 * MIB));
  writeFileSync(at("linked"), "linked");
  linkSync(at("linked"), at("again"));
  const steps: readonly (readonly [name: string, mostBytes: number, before: () => void, meanwhile: () => void])[] =
    [
      ["everything", 9 * MIB, () => undefined, () => write("large", MIB, randomBytes(100))],
      ["a block of a large file", MIB, () => write("large", 5 * MIB, randomBytes(10)), () => undefined],
      [
        "blocks of what was changed while it stood still",
        MIB,
        () => write("large", MIB, randomBytes(10)),
        () => write("large", 2 * MIB, randomBytes(10)),
      ],
      [
        "deletions, and another large file of that name",
        4 * MIB,
        () => {
          rmSync(at("large"));
          rmSync(at("folder/deep"), { recursive: true });
        },
        () => writeFileSync(at("large"), randomBytes(3 * MIB)),
      ],
      ["a patch of the new one", MIB, () => write("large", 10, randomBytes(10)), () => truncateSync(at("large"), 2 * MIB)],
      [
        "names that change hands",
        4 * MIB,
        () => {
          renameSync(at("large"), at("renamed"));
          renameSync(at("folder/small"), at("large"));
          mkdirSync(at("folder/small"));
          appendFileSync(at("again"), " and more");
        },
        () => rmSync(at("linked")),
      ],
      ["a folder in place of a file", MIB, () => rmSync(at("again")), () => mkdirSync(at("again"))],
    ]; // prettier-ignore
  let state: TreeState | undefined;
  for (const [name, mostBytes, before, meanwhile] of steps) {
    before();
    const copied = await copy(from, state, meanwhile);
    await apply(copied, to);
    expect(portrait(to), name).toEqual(portrait(from));
    expect(copied.bytes, name).toBeLessThan(mostBytes);
    state = copied.state;
  }
});

test("a failed copy does not change the state that the next copy is based on", async () => {
  await using temporary = await temporaryFolder();
  const [from, to] = [join(temporary.path, "from"), join(temporary.path, "to")];
  mkdirSync(from);
  mkdirSync(to);
  writeFileSync(join(from, "large"), randomBytes(2 * MIB));
  const whole = await copy(from, undefined, () => undefined);
  await apply(whole, to);
  writeFileSync(join(from, "new"), "x");
  rmSync(join(from, "large"));
  await copy(from, whole.state, () => undefined);
  await apply(await copy(from, whole.state, () => undefined), to);
  expect(portrait(to)).toEqual(portrait(from));
});

test("what a pass has caught up with is not sent during the freeze, and later changes of it are", async () => {
  await using temporary = await temporaryFolder();
  const [from, to] = [join(temporary.path, "from"), join(temporary.path, "to")];
  for (const folder of [from, to]) mkdirSync(folder);
  const at = (name: string): string => join(from, name);
  writeFileSync(at("log"), randomBytes(2 * MIB));
  writeFileSync(at("early"), "goes and comes back");
  const made = await copy(from, undefined, async (tree) => {
    appendFileSync(at("log"), randomBytes(8 * MIB));
    writeFileSync(at("new"), randomBytes(4 * MIB));
    writeFileSync(at("passing"), "comes and goes");
    rmSync(at("early"));
    expect(await tree.catchUp(nobody(), signal)).toBeGreaterThan(12 * MIB);
    appendFileSync(at("log"), "the last line");
    writeFileSync(at("early"), "is back");
    rmSync(at("passing"));
  });
  expect(made.frozenBytes).toBeLessThan(MIB / 4);
  await apply(made, to);
  expect(portrait(to)).toEqual(portrait(from));
});

test("the freeze confirms the stamps of unchanged files, and finds changes that keep a file's size and time", async () => {
  await using temporary = await temporaryFolder();
  const [from, to] = [join(temporary.path, "from"), join(temporary.path, "to")];
  const at = (name: string): string => join(from, name);
  for (const folder of [to, at("quiet"), at("moves")]) mkdirSync(folder, { recursive: true });
  const write = (name: string, content: string): void => {
    writeFileSync(at(name), content);
    utimesSync(at(name), 1, 1);
  };
  for (const name of ["same", "content", "mode", "owner", "linked"]) write(`quiet/${name}`, "old");
  write("moves/same", "old");
  await expect
    .poll(async () => (await scanLayer(from, signal)).values().every(({ settled }) => settled))
    .toBe(true);
  const made = await copy(from, undefined, async ({ state: { sent } }) => {
    write("quiet/content", "new");
    chmodSync(at("quiet/mode"), 0o400);
    chownSync(at("quiet/owner"), 7, 7);
    linkSync(at("quiet/linked"), at("passing"));
    write("passing", "new");
    rmSync(at("passing"));
    renameSync(at("moves"), at("moved"));
    symlinkSync("moved", at("moves"));
    const confirmed = [...(await scanLayer(from, signal, sent))].filter(
      ([path, stamp]) => sent.get(path) === stamp,
    );
    expect(confirmed.map(([path]) => path)).toEqual(["quiet/same"]);
  });
  await apply(made, to);
  expect(portrait(to)).toEqual(portrait(from));
});
