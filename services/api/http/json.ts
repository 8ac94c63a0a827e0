/** Reads and writes JSON: messages, errors, and the limit on their size. */

import type { JsonReadOptions, JsonValue, JsonWriteOptions } from "@bufbuild/protobuf";
import type { ConnectError } from "@connectrpc/connect";
import type { UniversalServerResponse } from "@connectrpc/connect/protocol";
import { codeToHttpStatus, errorToJson } from "@connectrpc/connect/protocol-connect";

import { GodwitError } from "../../../shared/error.ts";
import { MAX_REQUEST_BYTES } from "../../../proto/contract/request-size.ts";
import { connectErrorOf } from "./forward.ts";

/** A misspelt field must not be ignored, and an exit code of 0 or an empty list must not be left out. */
export const JSON_OPTIONS: Partial<JsonReadOptions & JsonWriteOptions> = {
  ignoreUnknownFields: false,
  alwaysEmitImplicit: true,
};

export const tooLarge = (what: string): ConnectError =>
  connectErrorOf(
    new GodwitError(
      "invalid",
      `${what} is larger than ${MAX_REQUEST_BYTES / 2 ** 20} MiB; send archives and input in pieces, as application/jsonl`,
    ),
  );

/** Connect has such a limit too, but its status 429 would tell clients to try again. */
export async function* limited(body: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let bytes = 0;
  for await (const chunk of body) {
    bytes += chunk.length;
    if (bytes > MAX_REQUEST_BYTES) throw tooLarge("the request");
    yield chunk;
  }
}

export const errorJson = (error: ConnectError): JsonValue => errorToJson(error, undefined);

export function jsonResponse(status: number, text: string, headers?: Headers): UniversalServerResponse {
  const header = new Headers(headers);
  header.set("content-type", "application/json");
  async function* body(): AsyncGenerator<Uint8Array> {
    if (text !== "") yield Buffer.from(text);
  }
  return { status, header, body: body() };
}

export const errorResponse = (
  error: ConnectError,
  status = codeToHttpStatus(error.code),
): UniversalServerResponse => jsonResponse(status, JSON.stringify(errorJson(error)), error.metadata);
