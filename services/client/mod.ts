/**
 * The library for programs: `import { connect } from "godwit"`. It finds the cluster and its leader as the command
 * does.
 */

import { GodwitError } from "../../shared/error.ts";
import { connectWith, type Godwit } from "./calls.ts";
import { selectContext } from "./contexts.ts";
import { findCluster, openCluster } from "./find-cluster.ts";

export type { Calls, Godwit } from "./calls.ts";
export { type ErrorCode, GodwitError } from "../../shared/error.ts";
export type * from "../../proto/gen/godwit/v1/api.ts";
export { ServiceSpec } from "../../proto/gen/godwit/v1/service.ts";
export { type Asleep, SleepCause, type SleepInfo, WakeCause } from "../../proto/gen/godwit/v1/sleep.ts";
export { ContainerSpec, MigrationMode, RestartPolicy } from "../../proto/gen/godwit/v1/spec.ts";

export interface ConnectOptions {
  /** "HOST:PORT" or "unix:PATH", or a comma-separated list with one for each scheduler. Default: $GODWIT_API. */
  readonly address?: string;
  /** Paths of an operator's TLS files. Default: $GODWIT_TLS_CA, $GODWIT_TLS_CERT and $GODWIT_TLS_KEY. */
  readonly tls?: { readonly ca: string; readonly cert?: string; readonly key?: string };
  /** Used instead of a certificate. Default: $GODWIT_TOKEN. */
  readonly token?: string;
  /** A context of `godwit context`, instead of an address. Default: $GODWIT_CONTEXT, then the current one. */
  readonly context?: string;
}

/** Resolves when a scheduler has answered. It and all calls throw a GodwitError, whose `code` says why. */
export async function connect({ address, context, tls, token }: ConnectOptions = {}): Promise<Godwit> {
  if (address !== undefined && context !== undefined)
    throw new GodwitError("invalid", "address and context each name a cluster; give only one");
  const inherited = { ...process.env };
  if (context !== undefined) selectContext(context, inherited);
  const files = tls && { GODWIT_TLS_CA: tls.ca, GODWIT_TLS_CERT: tls.cert, GODWIT_TLS_KEY: tls.key };
  const env = { ...inherited, ...files, ...(token !== undefined && { GODWIT_TOKEN: token }) };
  return await connectWith(await openCluster(findCluster(address, env)));
}
