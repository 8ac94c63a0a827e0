/**
 * Tells a client that its certificate has expired. A closed connection would look like an API that is down. Such a
 * client never reaches the API itself, because TLS reports only one fault of a certificate and it may have others.
 */

import { createServer as createHttp2Server, type ServerHttp2Stream } from "node:http2";
import type { TLSSocket } from "node:tls";

import { status } from "@grpc/grpc-js";

import { expiryText, HOW_TO_RENEW } from "../../shared/net/expiry-words.ts";
import { http } from "../../shared/net/http.ts";

const LINGER_MS = 5_000;

/** Takes a connection whose certificate TLS has refused, and ends it. */
export function turnAway(socket: TLSSocket): void {
  if (String(socket.authorizationError) !== "CERT_HAS_EXPIRED") return void socket.destroy();
  const [atMs, nowMs] = [socket.getPeerX509Certificate()?.validToDate.getTime() ?? 0, Date.now()];
  const what =
    atMs <= nowMs
      ? `your certificate ${expiryText(atMs, nowMs)}`
      : "the certificate of the cluster's authority has expired";
  const message = `${what}: ${HOW_TO_RENEW}`;
  const json = { "content-type": "application/json" };
  const body = JSON.stringify({ code: "unauthenticated", message });
  const grpc = {
    "content-type": "application/grpc",
    "grpc-status": status.UNAUTHENTICATED,
    "grpc-message": encodeURIComponent(message),
    "godwit-code": "unauthenticated",
  };
  const server =
    socket.alpnProtocol === "h2"
      ? createHttp2Server().on("stream", (stream: ServerHttp2Stream, headers) => {
          stream.on("error", () => socket.destroy());
          if (stream.destroyed) return;
          if (headers["content-type"]?.startsWith("application/grpc"))
            stream.respond(grpc, { endStream: true });
          else {
            stream.respond({ ":status": 401, ...json });
            if (!stream.writableEnded) stream.end(body);
          }
        })
      : http.createServer((_, response) => response.writeHead(401, json).end(body));
  server.emit("connection", socket);
  setTimeout(() => socket.destroy(), LINGER_MS).unref();
}
