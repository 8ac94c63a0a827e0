/** Tests how a host fetches an image's layer through an API. */

import { randomBytes } from "node:crypto";
import { connect, type NatsConnection } from "@nats-io/transport-node";
import { pino } from "pino";
import { afterAll, beforeAll, expect, test } from "vitest";
import { downloadObject } from "../../../agent/runtime/image/download.ts";
import { ALL_IMAGE_QUESTIONS_SUBJECT, imageSubject, LOG_SUBJECT } from "../../../proto/contract/subjects.ts";
import { ImageQuestion } from "../../../proto/gen/godwit/v1/agent.ts";
import { NatsServer } from "../../../test/support/nats-server.ts";
import { LayerStore } from "./layer-store.ts";
import { servePieces } from "./serve-pieces.ts";

const logger = pino({ level: "silent" });
const OBJECT = "layer/x";
const CONTENT = randomBytes(1_500_000);
const stack = new AsyncDisposableStack();
let layers: LayerStore;
let api: NatsConnection;
let host: NatsConnection;

beforeAll(async () => {
  const nats = stack.use(await NatsServer.start());
  const connected = async (): Promise<NatsConnection> => {
    const connection = await connect({ servers: nats.url });
    stack.defer(() => connection.close());
    return connection;
  };
  [api, host] = [await connected(), await connected()];
  layers = await LayerStore.open(api, 1);
  async function* chunks(): AsyncGenerator<Buffer> {
    yield CONTENT;
  }
  await layers.put(OBJECT, chunks(), new AbortController().signal);
});
afterAll(async () => {
  await stack.disposeAsync();
});

const fetched = async (object: string): Promise<Buffer> => {
  const { signal } = new AbortController();
  const pieces = downloadObject({ connection: host, node: "n1", object, logger, signal });
  return Buffer.concat(await Array.fromAsync(pieces));
};

test("the API serves a layer in pieces, and reports one that does not exist", async () => {
  const asked: string[] = [];
  const spy = api.subscribe(ALL_IMAGE_QUESTIONS_SUBJECT, {
    callback: (_, { subject }) => void asked.push(subject),
  });
  using _ = servePieces(api, layers, logger);
  await api.flush();
  expect((await fetched(OBJECT)).equals(CONTENT)).toBe(true);
  spy.unsubscribe();
  expect(new Set(asked)).toEqual(new Set([imageSubject("n1")]));
  await expect(fetched("layer/none")).rejects.toMatchObject({ code: "not-found" });
});

test("the API sends answers only to inboxes, not to other subjects", async () => {
  using _ = servePieces(api, layers, logger);
  const heard: string[] = [];
  for (const subject of [LOG_SUBJECT, "_INBOX.mine"])
    host.subscribe(subject, {
      callback: (error, message) => void heard.push(error?.message ?? message.subject),
    });
  await Promise.all([api.flush(), host.flush()]);
  const question = ImageQuestion.encode(ImageQuestion.fromPartial({ object: OBJECT })).finish();
  for (const reply of [LOG_SUBJECT, "_INBOX.mine"]) host.publish(imageSubject("n1"), question, { reply });
  await expect.poll(() => heard).toEqual(["_INBOX.mine"]);
});
