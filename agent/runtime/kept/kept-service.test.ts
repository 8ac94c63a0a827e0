import type { Msg, MsgCallback, NatsConnection } from "@nats-io/transport-node";
import { pino } from "pino";
import { expect, test } from "vitest";

import { KeptAnswer, KeptCopy, KeptQuestion } from "../../../proto/gen/godwit/v1/kept.ts";
import { type KeptCopies, serveKept } from "./kept-service.ts";

const MAX_BYTES = 1_000;

/** Asks a host with this many copies, over a connection that takes messages of up to a thousand bytes. */
async function ask(copies: number): Promise<KeptAnswer> {
  const { promise: answered, resolve } = Promise.withResolvers<KeptAnswer>();
  let serve: MsgCallback<Msg> | undefined;
  const connection = {
    isClosed: () => false,
    subscribe: (_: string, { callback }: { callback: MsgCallback<Msg> }) => {
      serve = callback;
      return { unsubscribe: () => undefined };
    },
  } as unknown as NatsConnection;
  const list = (): KeptCopy[] =>
    Array.from({ length: copies }, (_, at) => KeptCopy.fromPartial({ id: `copy-${at}` }));
  const kept = { list } as unknown as KeptCopies;
  using _service = serveKept({ connection, node: "n1", kept, logger: pino({ enabled: false }) });
  void serve?.(null, {
    data: KeptQuestion.encode({ remove: "" }).finish(),
    respond: (bytes: Uint8Array) => {
      if (bytes.length > MAX_BYTES) throw new Error("max_payload size exceeded");
      resolve(KeptAnswer.decode(bytes));
      return true;
    },
  } as Msg);
  return answered;
}

test("more copies than fit into an answer are an error and do not crash the agent", async () => {
  expect((await ask(3)).copies).toHaveLength(3);
  expect(await ask(1_000)).toMatchObject({
    copies: [],
    errorCode: "exhausted",
    error: expect.stringMatching(/^n1 keeps the files of too many containers/),
  });
});
