/** Finds out when certificates expire: those in files, and those that nats-servers show. */

import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { readFileSync, statSync } from "node:fs";
import { connect } from "node:tls";

import { expiryText, HOW_TO_RENEW } from "./expiry-words.ts";

const DEFAULT_NATS_PORT = 4222;
const HANDSHAKE_MS = 5_000;
const PEM = /-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g;

export interface TlsFiles {
  readonly certFile: string;
  readonly keyFile: string;
  readonly caFile: string;
}

/** The times at which certificates expire, in milliseconds since 1970, by a name such as the file's path. */
export type Expiries = Record<string, number>;

/** Agents ask with every report, so a file is parsed only when it has changed. */
const parsed = new Map<string, { readonly stamp: string; readonly times: number[] }>();

/** Returns when each certificate in a file expires. Read errors are ignored, because the file's user reports them. */
function timesIn(path: string): number[] {
  try {
    const { ctimeMs, ino, size } = statSync(path);
    const stamp = `${ino} ${size} ${ctimeMs}`;
    if (parsed.get(path)?.stamp !== stamp) {
      const all = readFileSync(path, "utf8").match(PEM) ?? [];
      parsed.set(path, { stamp, times: all.map((pem) => new X509Certificate(pem).validToDate.getTime()) });
    }
    return parsed.get(path)?.times ?? [];
  } catch {
    return [];
  }
}

/** A certificate chain expires with its first certificate to expire, and a file of authorities with its last. */
export function expiriesOf({
  caFile,
  certFile,
}: { caFile?: string; certFile?: string | undefined } = {}): Expiries {
  const expiries: Expiries = {};
  for (const [path, pick] of [
    [certFile, Math.min],
    [caFile, Math.max],
  ] as const) {
    const times = path === undefined ? [] : timesIn(path);
    if (path !== undefined && times.length > 0) expiries[path] = pick(...times);
  }
  return expiries;
}

/** Returns when the certificates that the nats-servers show expire. Servers that do not answer are left out. */
export async function natsExpiries(natsUrl: string, { certFile, keyFile }: TlsFiles): Promise<Expiries> {
  const expiries: Expiries = {};
  const ask = async (url: string): Promise<void> => {
    const { host, hostname, port } = new URL(url.trim().replace(/^(\w+:\/\/)?/, "tls://"));
    // An expired certificate would fail the check. Nothing is sent on this connection.
    const socket = connect({
      ...{
        host: hostname.replace(/^\[|\]$/g, ""),
        port: Number(port || DEFAULT_NATS_PORT),
        rejectUnauthorized: false,
      },
      ...{ cert: readFileSync(certFile), key: readFileSync(keyFile) },
    });
    try {
      await once(socket, "secureConnect", { signal: AbortSignal.timeout(HANDSHAKE_MS) });
      const expiresAtMs = socket.getPeerX509Certificate()?.validToDate.getTime();
      if (expiresAtMs !== undefined) expiries[`nats-server ${host}`] = expiresAtMs;
      // The server logs an error if the connection ends before its own side of the handshake.
      await once(socket, "data", { signal: AbortSignal.timeout(HANDSHAKE_MS) });
    } finally {
      socket.destroy();
    }
  };
  await Promise.allSettled(natsUrl.split(",").map(ask));
  return expiries;
}

/** Names the certificates that have expired; undefined if none has. */
export function expiredAmong(expiries: Expiries, nowMs = Date.now()): string | undefined {
  const each = Object.entries(expiries).flatMap(([name, atMs]) =>
    atMs > nowMs
      ? []
      : `the certificate ${name.startsWith("/") ? "" : "of "}${name} ${expiryText(atMs, nowMs)}`,
  );
  return each.length === 0 ? undefined : `${each.join(", and ")}: ${HOW_TO_RENEW}`;
}

/**
 * Says which expired certificates keep this machine from connecting to NATS; undefined if none does. The client library
 * retries silently, and a server just closes the connection.
 */
export const expiredForNats = async (
  natsUrl: string,
  tls: TlsFiles | undefined,
): Promise<string | undefined> =>
  tls && expiredAmong({ ...expiriesOf(tls), ...(await natsExpiries(natsUrl, tls)) });
