import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync } from "node:fs";
import { setImmediate } from "node:timers/promises";

import { expect, test } from "vitest";

import { RecordKind } from "../../../proto/gen/godwit/v1/stream.ts";
import { PAGE_SERVER_ADD_F, pageServerHeader } from "../../criu/page-server.ts";
import { encodeCommand, FORCE_CLOSE, OPEN2 } from "../../criu/testing/page-commands.ts";
import type { ProcessMemory } from "../../memory/process-memory.ts";
import type { WriteTracker } from "../../memory/tracking/write-tracker.ts";
import { spaceOfProcess } from "../../model/address-space.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { openStreamPair, receivePacket, sendPacket } from "../../native/sockets.ts";
import { encodeRecordHeader, readRecords } from "../../stream/records.ts";
import { senderInto } from "../../stream/testing/kept-sender.ts";
import { LastRound } from "./last-round.ts";
import { PageCopier } from "./page-copier.ts";
import { LAST_ROUND } from "./page-run.ts";

/** Serves a dump in which the test plays CRIU. The look at the one tracked process lasts until `look` is settled. */
async function serve(owned: DisposableStack, seized = Promise.resolve()) {
  const child = owned.use(spawn("sleep", ["600"]));
  await once(child, "spawn");
  const pid = child.pid ?? 0;
  const [descriptor, criu] = openStreamPair(16 * PAGE_BYTES);
  for (const end of [descriptor, criu]) owned.adopt(end, closeSync);
  const look = Promise.withResolvers<void>();
  const lookAtLast = async (memory: ProcessMemory) => {
    await look.promise;
    const { start = 0, end = 0 } = memory.mappings().at(-1) ?? {};
    const written = [{ address: start, pages: 1 }];
    return [{ start, end, there: written, written }];
  };
  const tracker = { find: () => ({ look: lookAtLast }) } as unknown as WriteTracker;
  const pieces: Uint8Array[] = [];
  const served = new LastRound(new PageCopier(senderInto(pieces), undefined), tracker).serve({
    descriptor,
    header: pageServerHeader("4.2.1"),
    pids: [pid],
    seized,
    inTurn: (work) => work(),
    isSentAhead: () => false,
    signal: new AbortController().signal,
  });
  const say = (operation: number, about: number, pages = 0): void =>
    sendPacket(
      criu,
      encodeCommand({ operation, pages, address: PAGE_BYTES, space: BigInt(about) }, PAGE_BYTES),
    );
  return { pid, look, pieces, served, say, answer: async () => [...(await receivePacket(criu, 1))] };
}

test("CRIU is answered during the look for written pages, but its own pages follow those", async () => {
  using owned = new DisposableStack();
  const { pid, look, pieces, served, say, answer } = await serve(owned);
  const untracked = pid + 1;
  say(OPEN2, pid);
  say(OPEN2, untracked);
  say(PAGE_SERVER_ADD_F, untracked, 1);
  say(FORCE_CLOSE, 0);
  expect([...(await answer()), ...(await answer())]).toEqual([1, 0]);
  await setImmediate();
  expect(pieces).toEqual([]);
  look.resolve();
  await served;
  const order: string[] = [];
  const stream = ReadableStream.from([...pieces, encodeRecordHeader({ kind: RecordKind.END })]);
  for await (const { header } of readRecords(stream))
    if (header.kind === RecordKind.ROUND_END || header.length > PAGE_BYTES) order.push(header.name);
  expect(order).toEqual([spaceOfProcess(pid), "", spaceOfProcess(untracked), LAST_ROUND]);
});

test("a look that fails ends the round with its own error, and CRIU is not left waiting", async () => {
  using owned = new DisposableStack();
  const { pid, look, served, say, answer } = await serve(owned);
  say(OPEN2, pid);
  expect(await answer()).toEqual([1]);
  look.reject(new Error("no pagemap"));
  await expect(served).rejects.toThrow("no pagemap");
  expect(await answer()).toEqual([]);
});

test("a CRIU that gives up before it has stopped the processes is answered", async () => {
  using owned = new DisposableStack();
  const seized = Promise.withResolvers<void>();
  const { look, served, say, answer } = await serve(owned, seized.promise);
  say(FORCE_CLOSE, 0);
  expect(await answer()).toEqual([0]);
  seized.resolve();
  look.resolve();
  await served;
});
