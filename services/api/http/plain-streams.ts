/**
 * Serves streaming calls as plain JSON. Connect puts five binary bytes before each message of a stream, which neither a
 * shell nor a client generated from OpenAPI can handle. Here a stream is a JSON array, or JSON Lines if the request is.
 */

import { buffer } from "node:stream/consumers";

import { type DescMethod, fromJson, type JsonValue, type Message, toJson } from "@bufbuild/protobuf";
import type { UniversalServerResponse } from "@connectrpc/connect/protocol";

import { GodwitError, messageOf } from "../../../shared/error.ts";
import { MAX_REQUEST_BYTES } from "../../../proto/contract/request-size.ts";
import { connectErrorOf, type Forwarder } from "./forward.ts";
import { errorJson, JSON_OPTIONS, jsonResponse, limited, tooLarge } from "./json.ts";

type Body = AsyncIterable<Uint8Array>;

const NEWLINE = 0x0a;
const FRAMING = {
  "application/json": { open: "[\n", between: ",", close: "]\n" },
  "application/jsonl": { open: "", between: "", close: "" },
};
export type PlainType = keyof typeof FRAMING;
export const isPlainType = (type: string): type is PlainType => Object.hasOwn(FRAMING, type);

function reading<T>(where: string, read: () => T): T {
  try {
    return read();
  } catch (cause) {
    throw new GodwitError("invalid", `${where}: ${messageOf(cause)}`, { cause });
  }
}

async function* linesOf(body: Body): AsyncGenerator<string> {
  let pieces: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of body)
    for (let from = 0; from < chunk.length;) {
      const end = chunk.indexOf(NEWLINE, from);
      const piece = chunk.subarray(from, end < 0 ? undefined : end);
      pieces.push(piece);
      bytes += piece.length;
      if (bytes > MAX_REQUEST_BYTES) throw tooLarge("a line of the request");
      if (end < 0) break;
      yield Buffer.concat(pieces).toString();
      [pieces, bytes, from] = [[], 0, end + 1];
    }
  yield Buffer.concat(pieces).toString();
}

async function* requestsOf(method: DescMethod, type: PlainType, body: Body): AsyncGenerator<Message> {
  const parse = (where: string, text: string) => reading(where, () => JSON.parse(text) as JsonValue);
  const decode = (where: string, json: JsonValue) =>
    reading(where, () => fromJson(method.input, json, JSON_OPTIONS));
  const takesOne = method.methodKind === "server_streaming";
  if (takesOne || type === "application/json") {
    const json = parse("the request is not JSON", (await buffer(limited(body))).toString());
    // All messages are checked before the first one is sent.
    yield* takesOne || !Array.isArray(json)
      ? [decode("the request", json)]
      : json.map((one, at) => decode(`message ${at + 1}`, one));
    return;
  }
  let number = 0;
  for await (const line of linesOf(body)) {
    number += 1;
    if (line.trim() !== "") yield decode(`line ${number}`, parse(`line ${number} is not JSON`, line));
  }
}

/** @throws the call's error if it comes before the first answer, so that the HTTP status can tell it */
export async function plainStream(
  method: DescMethod,
  forwarder: Forwarder,
  { body, signal, type }: { readonly body: Body; readonly signal: AbortSignal; readonly type: PlainType },
): Promise<UniversalServerResponse> {
  await forwarder.findLeader();
  const requests = requestsOf(method, type, body);
  const jsonOf = (answer: Message): JsonValue => toJson(method.output, answer, JSON_OPTIONS);
  if (method.methodKind === "client_streaming")
    return jsonResponse(200, JSON.stringify(jsonOf(await forwarder.single(requests, signal))));
  const answers = forwarder.stream(requests, signal);
  const first = await answers.next();
  const { between, close, open } = FRAMING[type];
  async function* pieces(): AsyncGenerator<Uint8Array> {
    let before = "";
    yield Buffer.from(open);
    const line = (entry: JsonValue): Buffer => Buffer.from(`${before}${JSON.stringify(entry)}\n`);
    for (let next = first; next.done !== true;) {
      yield line({ result: jsonOf(next.value) });
      before = between;
      try {
        next = await answers.next();
      } catch (error) {
        yield line({ error: errorJson(connectErrorOf(error)) });
        break;
      }
    }
    yield Buffer.from(close);
  }
  return { status: 200, header: new Headers({ "content-type": type }), body: pieces() };
}
