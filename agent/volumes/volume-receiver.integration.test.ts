import { randomBytes } from "node:crypto";
import { constants, copyFileSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";

import { expect, onTestFinished, test } from "vitest";

import { RecordHeader, RecordKind } from "../../proto/gen/godwit/v1/stream.ts";
import { VolumeRole, VolumeRound } from "../../proto/gen/godwit/v1/volume.ts";
import { readText } from "../../shared/linux/proc.ts";
import type { StreamRecord } from "../stream/records.ts";
import type { LocalVolume } from "./local-volume.ts";
import { mountedVolume } from "./testing/local-volume.ts";
import { VolumeReceiver } from "./volume-receiver.ts";

const MIB = 2 ** 20;

const newVolume = (role: VolumeRole): Promise<LocalVolume> => mountedVolume({ role, migrationId: "m" });

const recordOf = (kind: RecordKind, name: string, body: Uint8Array): StreamRecord => ({
  header: RecordHeader.fromPartial({ kind, name, length: body.length }),
  body: Readable.from([body]),
});

/** Hands a snapshot and the end of its round to the receiver. */
async function deliver(receiver: VolumeReceiver, snapshot: string, stream: Buffer): Promise<void> {
  const records = [];
  for (let at = 0; at < stream.length + MIB; at += MIB)
    records.push(recordOf(RecordKind.VOLUME_SNAPSHOT, `v:${snapshot}`, stream.subarray(at, at + MIB)));
  const round = VolumeRound.fromPartial({ snapshots: [snapshot], atMs: Date.now() });
  records.push(recordOf(RecordKind.VOLUME_ROUND, "v", VolumeRound.encode(round).finish()));
  const rest: AsyncIterableIterator<StreamRecord> = Readable.from(records)[Symbol.asyncIterator]();
  for await (const record of rest) await receiver.take(record, rest);
}

/** Moves an empty volume up to the freeze, and returns the last round, which has one file. */
async function upToFreeze(content: Buffer, signal: AbortSignal) {
  const [{ files }, target] = [await newVolume(VolumeRole.HOME), await newVolume(VolumeRole.ARRIVING)];
  const receiver = await VolumeReceiver.forMove([target], signal);
  onTestFinished(() => receiver[Symbol.dispose]());
  const first = await files.take("move");
  await deliver(receiver, first, await buffer(files.send(first, undefined, signal)));
  writeFileSync(`${files.live}/file`, content);
  using _ = files.prepareSend();
  const last = await files.take("move");
  receiver.isFrozen = true;
  return { receiver, target, last, stream: await buffer(files.send(last, first, signal)) };
}

const processesOn = ({ folder }: LocalVolume): string[] =>
  readdirSync("/proc").filter(
    (pid) => /^\d+$/.test(pid) && readText(`/proc/${pid}/cmdline`).includes(folder),
  );

test.for([1, 40])(
  "the last round of %i MiB becomes the live files behind the stream",
  async (mib, { signal }) => {
    const content = randomBytes(mib * MIB);
    const { last, receiver, stream, target } = await upToFreeze(content, signal);
    await deliver(receiver, last, stream);
    expect(target.files.hasLive).toBe(false);
    await receiver.complete();
    expect(readFileSync(`${target.files.live}/file`).equals(content)).toBe(true);
    expect(target.files.snapshots()).toEqual([last]);
  },
);

test.for([1, 40])("a damaged last round of %i MiB fails the move", async (mib, { signal }) => {
  const { last, receiver, stream, target } = await upToFreeze(randomBytes(mib * MIB), signal);
  stream.fill(0, 8_192, 8_300);
  await expect(deliver(receiver, last, stream).then(() => receiver.complete())).rejects.toThrow(/^btrfs: /);
  expect(target.files.hasLive).toBe(false);
});

test.for([false, true])(
  "a move that is called off leaves no process and no live files (its last round has begun: %s)",
  async (hasBegun, { signal }) => {
    const { last, receiver, stream, target } = await upToFreeze(randomBytes(MIB), signal);
    expect(processesOn(target)).toHaveLength(1);
    if (hasBegun) await deliver(receiver, last, stream);
    receiver[Symbol.dispose]();
    using _ = await target.beginTransfer(signal);
    await expect.poll(() => processesOn(target)).toEqual([]);
    expect(target.files.hasLive).toBe(false);
  },
);

test("a volume comes back with blocks that it shares with the snapshot which it left with", async () => {
  const { signal } = new AbortController();
  const [{ files: here }, { files: there }] = [
    await newVolume(VolumeRole.HOME),
    await newVolume(VolumeRole.HOME),
  ];
  const content = randomBytes(MIB);
  writeFileSync(`${here.live}/old`, content);
  const left = await here.take("move");
  await there.receive(left, here.send(left, undefined, signal), signal);
  await there.revertTo(left);
  copyFileSync(`${there.live}/old`, `${there.live}/new`, constants.COPYFILE_FICLONE_FORCE);
  rmSync(`${there.live}/old`);
  const back = await there.take("move");
  await here.receive(back, there.send(back, left, signal), signal);
  expect(readFileSync(`${here.pathOf(back)}/new`).equals(content)).toBe(true);
  expect(readdirSync(here.pathOf("")).toSorted()).toEqual([left, back]);
});
