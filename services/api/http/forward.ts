/**
 * Makes the gRPC call that an HTTP request stands for, as its caller and at the leader. The thread has no rights of its
 * own, so the API checks, limits and records the call like any other.
 */

import { type DescMethod, fromBinary, type Message, toBinary } from "@bufbuild/protobuf";
import { Code, ConnectError } from "@connectrpc/connect";
import { Metadata, type MethodDefinition } from "@grpc/grpc-js";

import { GodwitError, messageOf } from "../../../shared/error.ts";
import { GodwitService } from "../../../proto/gen/godwit/v1/api.ts";
import { apiAddress } from "../../client/address.ts";
import { ApiClient, messagesOf, requestMetadata, untilWritable } from "../../client/api-client.ts";
import { isCallFailure } from "../../client/call-failure.ts";
import type { ApiPlace } from "../../web/session.ts";

import { statusOf } from "../status.ts";

const LEADERS_CALLS = new Map(
  Object.values(GodwitService).map((one) => [one.path as string, one as MethodDefinition<unknown, unknown>]),
);

/** The other end of an HTTP connection. */
export interface Peer {
  /** See access/tickets.ts. */
  readonly ticket: string;
  /** It is empty for a unix socket. */
  readonly address: string;
  readonly isHttp2: boolean;
}

type Requests = AsyncIterable<Message> | Iterable<Message>;

export function connectErrorOf(thrown: unknown): ConnectError {
  if (thrown instanceof ConnectError) return thrown;
  const { code, details, metadata } = isCallFailure(thrown) ? thrown : statusOf(GodwitError.from(thrown));
  // Connect's codes have the numbers of gRPC's.
  const error = new ConnectError(details, code);
  for (const [name, value] of Object.entries(metadata instanceof Metadata ? metadata.getMap() : {}))
    if (name.startsWith("godwit-")) error.metadata.set(name, String(value));
  if (error.code === Code.Unauthenticated) error.metadata.set("www-authenticate", "Bearer");
  return error;
}

/** Only the token and the certificate say who is calling. Cookies are never read. */
function tokenOf(headers: Headers, peer: Peer): string {
  const header = headers.get("authorization");
  if (header === null) {
    // Ignore a browser's certificate, because the browser presents it for requests from any site (CSRF).
    if (!headers.has("origin") && !headers.has("sec-fetch-site")) return peer.ticket;
    throw new GodwitError("unauthenticated", "a browser must send the header 'Authorization: Bearer TOKEN'");
  }
  const token = /^Bearer +([!-~]+)$/i.exec(header)?.[1];
  if (token !== undefined) return token;
  throw new GodwitError("unauthenticated", "the header Authorization must have the form 'Bearer TOKEN'");
}

function metadataOf(headers: Headers): Metadata {
  const metadata = requestMetadata();
  const id = headers.get("godwit-request");
  if (id === null) return metadata;
  if (!/^[0-9a-f]{16}$/.test(id))
    throw new GodwitError("invalid", "the header Godwit-Request must be 16 hexadecimal digits in lower case");
  metadata.set("godwit-request", id);
  return metadata;
}

export class Forwarder implements Disposable {
  readonly #method: DescMethod;
  readonly #path: string;
  /** Undefined for a method outside GodwitService. Every scheduler answers those by itself. */
  readonly #definition: MethodDefinition<unknown, unknown> | undefined;
  readonly #api: ApiClient;
  readonly #metadata: Metadata;

  constructor(place: ApiPlace, peer: Peer, method: DescMethod, headers: Headers) {
    const env = { GODWIT_TOKEN: tokenOf(headers, peer), GODWIT_TLS_CA: place.caFile };
    this.#method = method;
    this.#path = `/${method.parent.typeName}/${method.name}`;
    this.#definition = LEADERS_CALLS.get(this.#path);
    this.#metadata = metadataOf(headers);
    this.#api = new ApiClient([apiAddress(place.api, env)], env, peer.address);
  }

  /** Call this before a stream. It also refuses unauthenticated callers. */
  async findLeader(): Promise<void> {
    await this.#api.findLeader().catch((error: unknown) => this.#fail(error));
  }

  async unary(request: Message, signal: AbortSignal): Promise<Message> {
    if (this.#definition === undefined) return await this.single([request], signal);
    try {
      const name = this.#method.localName as "status";
      const options = { metadata: this.#metadata, signal };
      const answer = await this.#api.callEncoded(
        name,
        this.#checked(request).decoded as never,
        undefined,
        options,
      );
      return fromBinary(this.#method.output, answer);
    } catch (error) {
      return this.#fail(error, signal);
    }
  }

  /** Makes a streaming call that has one answer. */
  async single(requests: Requests, signal: AbortSignal): Promise<Message> {
    const [answer] = await Array.fromAsync(this.stream(requests, signal));
    return answer ?? this.#fail(new GodwitError("internal", `the API sent no answer to ${this.#path}`));
  }

  /** On the wire, each kind of call is a stream in both directions. */
  async *stream(requests: Requests, signal: AbortSignal): AsyncGenerator<Message> {
    const same = (bytes: Buffer): Buffer => bytes;
    const call = this.#api.stub.makeBidiStreamRequest(this.#path, same, same, this.#metadata);
    const ended = new AbortController();
    const send = async (): Promise<void> => {
      for await (const request of requests) {
        if (ended.signal.aborted) return;
        if (!call.write(this.#checked(request).bytes)) await untilWritable(call);
      }
      call.end();
    };
    // A broken body cancels the call. If it ended the call, the API would take half an upload for the whole.
    send().catch((error: unknown) => ended.abort(error));
    const until = AbortSignal.any([signal, ended.signal]);
    try {
      for await (const bytes of messagesOf(call, until)) yield fromBinary(this.#method.output, bytes);
    } catch (error) {
      this.#fail(error, until);
    } finally {
      ended.abort();
    }
  }

  /** JSON allows more than the API's decoder does, such as numbers beyond 2^53 and unknown numbers of an enum. */
  #checked(request: Message): { bytes: Buffer; decoded: unknown } {
    try {
      const bytes = Buffer.from(toBinary(this.#method.input, request));
      return { bytes, decoded: this.#definition?.requestDeserialize(bytes) };
    } catch (cause) {
      throw new GodwitError("invalid", `cannot decode ${request.$typeName}: ${messageOf(cause)}`, { cause });
    }
  }

  #fail(thrown: unknown, signal?: AbortSignal): never {
    throw connectErrorOf(signal?.aborted === true ? signal.reason : thrown);
  }

  [Symbol.dispose](): void {
    this.#api[Symbol.dispose]();
  }
}
