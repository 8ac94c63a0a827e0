/** Turns a client of the API into an object with a function for each call. */

import type { ClientReadableStream, Metadata } from "@grpc/grpc-js";

import { GodwitError, isErrorCode } from "../../shared/error.ts";
import { withExpiryExplained } from "../../shared/net/expiry-words.ts";
import { type GodwitClient, GodwitService } from "../../proto/gen/godwit/v1/api.ts";
import { type ApiClient, messagesOf, requestMetadata } from "./api-client.ts";
import { fromApi, isCallFailure, isUnreachable } from "./call-failure.ts";

type Methods = typeof GodwitService;
type RequestOf<M extends keyof Methods> = Partial<Parameters<Methods[M]["requestSerialize"]>[0]>;
type ResponseOf<M extends keyof Methods> = ReturnType<Methods[M]["responseDeserialize"]>;

/** The calls of proto/godwit/v1/api.proto. Fields that a request leaves out have their defaults. */
export type Calls = {
  readonly [
    M in keyof Methods as Methods[M]["requestStream"] extends true ? never : M
  ]: Methods[M]["responseStream"] extends true
    ? (request?: RequestOf<M>, signal?: AbortSignal) => AsyncGenerator<ResponseOf<M>>
    : (request?: RequestOf<M>) => Promise<ResponseOf<M>>;
};

export interface Godwit extends Calls, Disposable {
  /** Returns the leader's plain gRPC client, for the calls that send a stream, such as `exec` and `importImage`. */
  grpc(): Promise<GodwitClient>;
  close(): void;
}

export function rethrow(cause: unknown): never {
  if (!isCallFailure(cause)) throw GodwitError.from(cause);
  const code = String(cause.metadata?.get("godwit-code")[0]);
  throw new GodwitError(
    isErrorCode(code) ? code : isUnreachable(cause) ? "unavailable" : "internal",
    isUnreachable(cause) && !fromApi(cause) ? withExpiryExplained(cause.details) : cause.details,
    { cause },
  );
}

function callOf(api: ApiClient, name: keyof Methods): unknown {
  const { requestDeserialize, responseStream } = GodwitService[name];
  const whole = (request: object = {}): never => {
    const given = Object.entries(request).filter(([, value]) => value !== undefined);
    return { ...requestDeserialize(Buffer.alloc(0)), ...Object.fromEntries(given) } as never;
  };
  if (!responseStream) return (request?: object) => api.call(name as "status", whole(request)).catch(rethrow);
  return async function* (request?: object, signal?: AbortSignal) {
    try {
      await api.findLeader();
      const stub = api.stub as unknown as Record<
        typeof name,
        (request: never, metadata: Metadata) => ClientReadableStream<unknown>
      >;
      yield* messagesOf(stub[name](whole(request), requestMetadata()), signal);
    } catch (error) {
      signal?.throwIfAborted();
      rethrow(error);
    }
  };
}

/** Takes ownership of the client. */
export async function connectWith(api: ApiClient): Promise<Godwit> {
  const close = (): void => api[Symbol.dispose]();
  const grpc = (): Promise<GodwitClient> => api.findLeader().then(() => api.stub, rethrow);
  await grpc().catch((error: unknown) => {
    close();
    throw error;
  });
  const names = (Object.keys(GodwitService) as (keyof Methods)[]).filter(
    (name) => !GodwitService[name].requestStream,
  );
  const calls = Object.fromEntries(names.map((name) => [name, callOf(api, name)])) as Calls;
  return { ...calls, grpc, close, [Symbol.dispose]: close };
}
