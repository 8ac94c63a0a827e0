/**
 * The library for programs: `import { connect } from "godwit"`. It finds the cluster and its leader as the command
 * does.
 */

import type { ClientReadableStream, Metadata } from "@grpc/grpc-js";

import { GodwitError, isErrorCode } from "../../proto/contract/error.ts";
import { type GodwitClient, GodwitService } from "../../proto/gen/godwit/v1/api.ts";
import { apiAddresses } from "../cli/address.ts";
import { ApiClient, messagesOf, requestMetadata } from "../cli/api-client.ts";
import { isCallFailure, isUnreachable } from "../cli/failure.ts";

export { type ErrorCode, GodwitError } from "../../proto/contract/error.ts";
export type * from "../../proto/gen/godwit/v1/api.ts";
export { ServiceSpec } from "../../proto/gen/godwit/v1/service.ts";
export { ContainerSpec, MigrationMode, RestartPolicy } from "../../proto/gen/godwit/v1/spec.ts";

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

export interface ConnectOptions {
  /** "HOST:PORT" or "unix:PATH", or one for each scheduler with commas between them. Without it, $GODWIT_API counts. */
  readonly address?: string;
  /** Paths of an operator's files. Without them, $GODWIT_TLS_CA, $GODWIT_TLS_CERT and $GODWIT_TLS_KEY count. */
  readonly tls?: { readonly ca: string; readonly cert: string; readonly key: string };
}

function rethrow(cause: unknown): never {
  if (!isCallFailure(cause)) throw GodwitError.from(cause);
  const code = String(cause.metadata?.get("godwit-code")[0]);
  throw new GodwitError(
    isErrorCode(code) ? code : isUnreachable(cause) ? "unavailable" : "internal",
    cause.details,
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

/** Resolves when a scheduler has answered. It and all calls throw a GodwitError, whose `code` says why. */
export async function connect({ address, tls }: ConnectOptions = {}): Promise<Godwit> {
  const files = tls && { GODWIT_TLS_CA: tls.ca, GODWIT_TLS_CERT: tls.cert, GODWIT_TLS_KEY: tls.key };
  const api = new ApiClient(apiAddresses(address, { ...process.env, ...files }));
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
