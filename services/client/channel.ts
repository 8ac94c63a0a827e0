/** Sets up a connection to the API. It trusts only the cluster's own authority. */

import { readFileSync } from "node:fs";
import { isIP } from "node:net";
import { checkServerIdentity, type PeerCertificate } from "node:tls";
import {
  type ChannelCredentials,
  type ChannelOptions,
  type Client,
  connectivityState,
  credentials,
} from "@grpc/grpc-js";
import { GodwitError } from "../../shared/error.ts";
import type { ApiAddress } from "./address.ts";

/**
 * Largest accepted answer. A list of very many containers may be large, and the API limits its size itself.
 */
const MAX_ANSWER_BYTES = 256 * 2 ** 20;
export const RETRY_MS = 250;

/**
 * Server name for TLS connections to an IP address. TLS allows only host names there (RFC 6066), and Node
 * refuses to send an address. No server looks at this name.
 */
const NO_NAME = "api.godwit.invalid";

/**
 * Returns the IP address in "10.0.0.1:7443" or "[fd00::1]:7443"; undefined means that the target has a host
 * name.
 */
function addressOf(target: string): string | undefined {
  // `isIP` takes milliseconds to compile its pattern.
  if (target.startsWith("unix:")) return undefined;
  const host = target.replace(/:[0-9]+$/, "").replace(/^\[(.*)\]$/, "$1");
  return isIP(host) === 0 ? undefined : host;
}

export const channelOptions = (target: string): ChannelOptions => ({
  "grpc.max_receive_message_length": MAX_ANSWER_BYTES,
  // HTTP/2's default window of 64 KiB stalls the sender of a long list, and slows downloads on links with high latency.
  "grpc-node.flow_control_window": 4 * 2 ** 20,
  // Notices a host that vanished, or a laptop that slept, while a stream is followed.
  "grpc.keepalive_time_ms": 5_000,
  "grpc.keepalive_timeout_ms": 5_000,
  "grpc.enable_channelz": 0,
  // https_proxy is meant for the internet. gRPC prefers grpc_proxy to it, so only that one is ever used.
  "grpc.enable_http_proxy": process.env["grpc_proxy"] ? 1 : 0,
  "grpc.initial_reconnect_backoff_ms": RETRY_MS,
  "grpc.max_reconnect_backoff_ms": 1_000,
  ...(addressOf(target) === undefined ? {} : { "grpc.ssl_target_name_override": NO_NAME }),
});

export function channelCredentials(address: ApiAddress): ChannelCredentials {
  const { target, tls } = address;
  if (tls === undefined) return credentials.createInsecure();
  const ip = addressOf(target);
  // TLS would check the certificate against NO_NAME; check it against the IP address instead.
  const verify =
    ip === undefined
      ? {}
      : { checkServerIdentity: (_: string, seen: PeerCertificate) => checkServerIdentity(ip, seen) };
  try {
    const ca = tls.ca.startsWith("-----BEGIN ") ? Buffer.from(tls.ca) : readFileSync(tls.ca);
    const [key, cert] = [tls.key, tls.cert].map((path) => (path === undefined ? null : readFileSync(path)));
    return credentials.createSsl(ca, key, cert, verify);
  } catch (error) {
    throw new GodwitError(
      "invalid",
      `cannot load the files named by GODWIT_TLS_CA, GODWIT_TLS_CERT and GODWIT_TLS_KEY, or by the context: ${error instanceof Error ? error.message : String(error)}`,
      { cause: error },
    );
  }
}

/** Connects, and returns the state in which the channel is when that has worked or failed, or when the time is up. */
export async function settledState(client: Client, withinMs: number): Promise<connectivityState> {
  const [channel, deadline] = [client.getChannel(), Date.now() + withinMs];
  for (;;) {
    const state = channel.getConnectivityState(true);
    if (state !== connectivityState.IDLE && state !== connectivityState.CONNECTING) return state;
    if (await new Promise((resolve) => channel.watchConnectivityState(state, deadline, resolve)))
      return connectivityState.CONNECTING;
  }
}
