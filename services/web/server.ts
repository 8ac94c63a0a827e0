/** Serves the web UI: its files, the OpenID Connect login, and the WebSocket for its calls. */

import type { IncomingMessage, Server, ServerResponse } from "node:http";
import { createServer as createTlsServer } from "node:https";

import { WebSocketServer } from "ws";

import { GodwitError, messageOf } from "../../shared/error.ts";
import { AnswerTexts } from "./answer-texts.ts";
import { type Asset, CONTENT_POLICY, loadAssets } from "./assets.ts";
import type { Login } from "./login.ts";
import type { OidcConfig } from "../client/oidc.ts";
import { type ApiPlace, UiSession } from "./session.ts";
import { http } from "../../shared/net/http.ts";

const MAX_CONNECTIONS = 2_000;
const MAX_MESSAGE_BYTES = 64 * 1024;
const HEADERS = {
  "content-security-policy": CONTENT_POLICY,
  "x-content-type-options": "nosniff",
  "referrer-policy": "no-referrer",
  "cache-control": "no-cache",
};
const TEXT = { ...HEADERS, "content-type": "text/plain; charset=utf-8" };

export interface UiOptions extends ApiPlace {
  /** In PEM. Undefined means plain HTTP. */
  readonly pair: { readonly cert: string; readonly key: string } | undefined;
  readonly oidc: OidcConfig | undefined;
}

function sendAsset(
  { headers }: IncomingMessage,
  response: ServerResponse,
  { etag, gzipped, plain, type }: Asset,
): void {
  const own = { ...HEADERS, etag, "content-type": type, vary: "accept-encoding" };
  if (headers["if-none-match"] === etag) response.writeHead(304, own).end();
  else if (headers["accept-encoding"]?.includes("gzip"))
    response.writeHead(200, { ...own, "content-encoding": "gzip" }).end(gzipped);
  else response.writeHead(200, own).end(plain);
}

/**
 * Returns a server that does not listen yet. No cookie authorizes a call: the web UI sends its token on the WebSocket, which
 * another site therefore cannot use in a visitor's name.
 * @param onFailed is told why a request has failed
 */
export function uiServer(options: UiOptions, onFailed: (reason: string) => void): Server {
  const { oidc, pair } = options;
  let assets: ReadonlyMap<string, Asset> | undefined;
  let login: Login | undefined;

  async function answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const isSecure = pair !== undefined || request.headers["x-forwarded-proto"] === "https";
    const url = new URL(request.url ?? "/", `${isSecure ? "https" : "http"}://${request.headers.host}`);
    const isLogin = oidc !== undefined && url.pathname.startsWith("/login");
    if (!["GET", "HEAD", ...(isLogin ? ["POST"] : [])].includes(request.method ?? ""))
      return void response.writeHead(405, TEXT).end();
    if (isLogin) {
      const { Login } = await import("./login.ts");
      const { body, headers, status } = await (login ??= new Login(oidc, onFailed)).answer(url, request);
      return void response
        .writeHead(status, { ...HEADERS, ...headers, "cache-control": "no-store" })
        .end(body);
    }
    const asset = (assets ??= loadAssets(oidc !== undefined)).get(url.pathname);
    if (asset === undefined) response.writeHead(404, TEXT).end("There is no such page.\n");
    else sendAsset(request, response, asset);
  }

  const server = pair === undefined ? http.createServer() : createTlsServer(pair);
  server.maxConnections = MAX_CONNECTIONS;
  server.on("request", (request: IncomingMessage, response: ServerResponse) => {
    answer(request, response).catch((error: unknown) => {
      onFailed(messageOf(error));
      const isRefused = request.method === "POST" && GodwitError.from(error).code === "unauthenticated";
      response.writeHead(isRefused ? 401 : 400, TEXT).end(`That did not work: ${messageOf(error)}\n`);
    });
  });
  const texts = new AnswerTexts();
  const sockets = new WebSocketServer({ noServer: true, path: "/calls", maxPayload: MAX_MESSAGE_BYTES });
  server.on("upgrade", (request: IncomingMessage, socket, head: Buffer) =>
    sockets.handleUpgrade(
      request,
      socket,
      head,
      (opened) => new UiSession(opened, options, texts, request.socket.remoteAddress),
    ),
  );
  return server;
}
