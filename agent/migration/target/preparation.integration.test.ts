import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";

import { RecordKind } from "../../../proto/gen/godwit/v1/stream.ts";
import { NatsServer } from "../../../test/support/nats-server.ts";
import { openReceiver } from "../../stream/receiver.ts";
import { collect } from "../../stream/record-bodies.ts";
import { RecordWriter } from "../../stream/record-writer.ts";
import { openSender } from "../../stream/sender.ts";
import { pairOfEnds } from "../../stream/testing/ends.ts";
import { TestHost } from "../../stream/testing/host.ts";
import { Preparation } from "./preparation.ts";
import type { TargetInputs } from "./restore-job.ts";

const { signal } = new AbortController();
const inputs = {
  signal,
  host: { images: { has: () => Promise.resolve(false) } },
  record: { image: { digest: "" } },
  progress: { sent: () => undefined },
} as unknown as TargetInputs;

let server: NatsServer;
beforeAll(async () => void (server = await NatsServer.start()));
afterAll(() => server[Symbol.asyncDispose]());

function fetching() {
  const image = Promise.withResolvers<void>();
  const preparation = new Preparation(inputs, (untilOver, needsImage) => {
    untilOver.addEventListener("abort", () => image.reject(untilOver.reason));
    needsImage();
    return image.promise;
  });
  return { image, preparation };
}

async function copying(id: string, kinds: readonly RecordKind[]) {
  const { image, preparation } = fetching();
  await preparation.untilFilesMayCome();
  const [stack, ends] = [new AsyncDisposableStack(), pairOfEnds(id)];
  onTestFinished(() => stack.disposeAsync());
  const host = () => stack.use(new TestHost(server.port));
  const receiver = stack.use(
    await openReceiver({ streams: host(), ends: ends.target, signal, isPreparing: true }),
  );
  const sender = stack.use(await openSender({ streams: host(), ends: ends.source, signal }));
  const prepared = Promise.resolve(sender.untilPrepared?.());
  const taken: RecordKind[] = [];
  const received = preparation.receive(receiver, async (records) => {
    for await (const { body, header } of records) {
      await collect(body);
      if (taken.push(header.kind) === 2) return;
    }
  });
  for (const kind of kinds) await new RecordWriter(sender).write(kind, Buffer.from("x"));
  await sender.drain();
  await vi.waitFor(() => expect(taken).toEqual([RecordKind.LAYER]), 10_000);
  return { image, prepared, received, taken };
}

test("files arrive while the image is fetched, and both ends wait with the rest", async () => {
  const { image, prepared, received, taken } = await copying("fetched", [
    RecordKind.LAYER,
    RecordKind.SEGMENT,
  ]);
  expect(await Promise.race([prepared, Promise.resolve("waits")])).toBe("waits");
  image.resolve();
  await received;
  expect([await prepared, taken]).toEqual([true, [RecordKind.LAYER, RecordKind.SEGMENT]]);
});

test("both ends fail with the reason why the image is missing", async () => {
  const { image, prepared, received } = await copying("failed", [RecordKind.LAYER]);
  image.reject(new Error("no such layer"));
  await Promise.all([prepared, received].map((end) => expect(end).rejects.toThrow("no such layer")));
});

test("the source learns why the target cannot store what it sends", async () => {
  const { preparation } = fetching();
  await using stack = new AsyncDisposableStack();
  const [ends, host] = [pairOfEnds("full"), () => stack.use(new TestHost(server.port))];
  const receiver = stack.use(await openReceiver({ streams: host(), ends: ends.target, signal }));
  const sender = stack.use(await openSender({ streams: host(), ends: ends.source, signal }));
  const received = preparation.receive(receiver, () => Promise.reject(new Error("the disk is full")));
  await expect(received).rejects.toThrow("the disk is full");
  await receiver[Symbol.asyncDispose]();
  await expect(sender.finish()).rejects.toThrow("the disk is full");
});
