/**
 * Serves hosts over HTTPS on a port of its own, because the API's port takes only certificates of operators. Anybody
 * who reaches it can ask, so everything is bounded.
 */

import { once } from "node:events";
import { readFile } from "node:fs/promises";
import type { IncomingMessage } from "node:http";
import { createServer } from "node:https";
import { text } from "node:stream/consumers";
import type { TLSSocket } from "node:tls";

import type { Logger } from "pino";

import { GodwitError } from "../../../shared/error.ts";
import { isName } from "../../../proto/contract/ids.ts";
import type { JoinConfig, TlsFiles } from "../config.ts";
import type { Caller, HostService } from "./host-service.ts";

const MAX_BYTES = 1_024;
const MAX_CONNECTIONS = 256;
const PATIENCE_MS = 10_000;
const VERBS = ["join", "renew", "status", "leave"] as const;

async function callerOf(request: IncomingMessage): Promise<Caller> {
  const wrong = new GodwitError("invalid", "this port is for 'godwit join'");
  const certificate = (request.socket as TLSSocket).getPeerX509Certificate();
  if (certificate === undefined || !(Number(request.headers["content-length"]) <= MAX_BYTES)) throw wrong;
  try {
    const { node, secret = "" } = JSON.parse(await text(request)) as Record<string, unknown>;
    if (typeof node === "string" && isName(node) && typeof secret === "string")
      return { certificate, node, secret };
  } catch {
    // Invalid JSON gets the error below.
  }
  throw wrong;
}

export async function serveJoins(
  hosts: HostService,
  { host, hosts: addresses, port }: JoinConfig,
  tls: TlsFiles,
  logger: Logger,
): Promise<Disposable> {
  async function answer(request: IncomingMessage): Promise<object> {
    const verb = VERBS.find((one) => request.url === `/${one}` && request.method === "POST");
    if (verb === undefined)
      throw new GodwitError("invalid", "this version of Godwit does not know that request");
    return await hosts[verb](await callerOf(request));
  }
  const [cert, authority, key] = await Promise.all([
    readFile(tls.certFile, "utf8"),
    readFile(tls.caFile, "utf8"),
    readFile(tls.keyFile),
  ]);
  const server = createServer(
    {
      // The chain includes the authority, whose hash is in the token.
      cert: `${cert.trim()}\n${authority}`,
      key,
      minVersion: "TLSv1.3",
      requestCert: true,
      rejectUnauthorized: false,
      handshakeTimeout: PATIENCE_MS,
      headersTimeout: PATIENCE_MS,
      requestTimeout: PATIENCE_MS,
      connectionsCheckingInterval: PATIENCE_MS,
    },
    (request, response) => {
      const send = (status: number, body: object): void =>
        void response
          .writeHead(status, { "content-type": "application/json", connection: "close" })
          .end(JSON.stringify(body));
      answer(request).then(
        (body) => send(200, body),
        (error: unknown) => {
          const { code, message } = GodwitError.from(error);
          if (code === "internal") logger.error({ err: error }, "could not answer a host");
          send(code === "internal" ? 500 : 400, { code, message, hosts: addresses });
        },
      );
    },
  );
  server.maxConnections = MAX_CONNECTIONS;
  await once(server.listen(port, host), "listening");
  return {
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  };
}
