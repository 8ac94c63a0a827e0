/** Answers HTTP requests. Connect makes a route of each call that the .proto files describe. */

import { readFileSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Http2ServerRequest, Http2ServerResponse } from "node:http2";

import type { DescMethod, Message } from "@bufbuild/protobuf";
import {
  Code,
  ConnectError,
  createConnectRouter,
  createContextKey,
  createContextValues,
  type HandlerContext,
} from "@connectrpc/connect";
import type { UniversalServerRequest, UniversalServerResponse } from "@connectrpc/connect/protocol";
import { universalRequestFromNodeRequest, universalResponseToNodeResponse } from "@connectrpc/connect-node";

import { GodwitError } from "../../../shared/error.ts";
import { nearestWord } from "../../../shared/text/suggest.ts";
import { MAX_REQUEST_BYTES } from "../../../proto/contract/request-size.ts";
import type { ApiPlace } from "../../web/session.ts";
import { descriptors } from "../descriptors.ts";
import { connectErrorOf, Forwarder, type Peer } from "./forward.ts";
import { errorResponse, JSON_OPTIONS, jsonResponse, limited } from "./json.ts";
import { isPlainType, plainStream } from "./plain-streams.ts";

const DOCUMENT = "/openapi.json";
/** A larger body is read only after authentication, so that anonymous clients cannot fill the memory. */
const SMALL_BYTES = 16 * 1024;

const generated = (name: string): Buffer =>
  readFileSync(new URL(`../../../proto/gen/${name}`, import.meta.url));

const FORWARDER = createContextKey<Forwarder | undefined>(undefined);
const forwarderOf = ({ values }: HandlerContext): Forwarder => values.get(FORWARDER) as Forwarder;

const IMPLEMENTATIONS = {
  unary: (request: Message, context: HandlerContext) => forwarderOf(context).unary(request, context.signal),
  server_streaming: (request: Message, context: HandlerContext) =>
    forwarderOf(context).stream([request], context.signal),
  client_streaming: (requests: AsyncIterable<Message>, context: HandlerContext) =>
    forwarderOf(context).single(requests, context.signal),
  bidi_streaming: (requests: AsyncIterable<Message>, context: HandlerContext) =>
    forwarderOf(context).stream(requests, context.signal),
};

const router = createConnectRouter({
  ...{ grpc: false, grpcWeb: false, jsonOptions: JSON_OPTIONS, readMaxBytes: MAX_REQUEST_BYTES },
  requestGate: async (context) => {
    const isSmall =
      context.requestMethod === "GET" ||
      Number(context.requestHeader.get("content-length") ?? Infinity) <= SMALL_BYTES;
    if (context.method.methodKind !== "unary" || !isSmall) await forwarderOf(context).findLeader();
  },
});
for (const method of [...descriptors()].flatMap((one) => (one.kind === "service" ? one.methods : [])))
  router.rpc(method, IMPLEMENTATIONS[method.methodKind] as never);
const HANDLERS = new Map(router.handlers.map((handler) => [handler.requestPath, handler]));
const document = generated("openapi.json").toString();

function notFound(path: string): UniversalServerResponse {
  const paths = new Map(router.handlers.map(({ method, requestPath }) => [method.name, requestPath]));
  const nearest = paths.get(nearestWord(path.split("/").at(-1) ?? "", [...paths.keys()]) ?? "");
  const hint = nearest === undefined ? `${DOCUMENT} lists them` : `did you mean ${nearest}?`;
  return errorResponse(new ConnectError(`there is no such call; ${hint}`, Code.Unimplemented), 404);
}

/** Connect refuses a wrong method, content type or version of HTTP without saying why. */
function explained({ name }: DescMethod, status: number): UniversalServerResponse {
  const how = status === 505 ? "HTTP/2, or" : "POST and";
  const error = connectErrorOf(
    new GodwitError("invalid", `${name} needs ${how} the header 'Content-Type: application/json'`),
  );
  if (status === 405) error.metadata.set("allow", "POST");
  return errorResponse(error, status);
}

async function respond(
  place: ApiPlace,
  peer: Peer,
  request: UniversalServerRequest,
): Promise<UniversalServerResponse> {
  const { header, signal } = request;
  const { pathname } = new URL(request.url);
  if (pathname === DOCUMENT && ["GET", "HEAD"].includes(request.method))
    return jsonResponse(200, request.method === "GET" ? document : "");
  const handler = HANDLERS.get(pathname);
  if (handler === undefined) return notFound(pathname);
  const { method } = handler;
  const forwarder = new Forwarder(place, peer, method, header);
  // Connect aborts the signal when the response has ended, too.
  signal.addEventListener("abort", () => forwarder[Symbol.dispose](), { once: true });
  const body = request.body as AsyncIterable<Uint8Array>;
  const type = header.get("content-type")?.split(";")[0]?.trim().toLowerCase() ?? "";
  const isUnary = method.methodKind === "unary";
  if (!isUnary && request.method === "POST" && isPlainType(type))
    return await plainStream(method, forwarder, { body, signal, type });
  // Connect would reject a large Content-Length with its own error, before `limited` has seen the body.
  if (Number(header.get("content-length")) > MAX_REQUEST_BYTES) header.delete("content-length");
  const response = await handler({
    ...request,
    body: isUnary ? limited(body) : body,
    contextValues: createContextValues().set(FORWARDER, forwarder),
  });
  return response.body === undefined ? explained(method, response.status) : response;
}

export function answer(
  place: ApiPlace,
  peer: Peer,
  request: IncomingMessage | Http2ServerRequest,
  response: ServerResponse | Http2ServerResponse,
): void {
  const work = async (): Promise<void> => {
    const universal = universalRequestFromNodeRequest(request, response, undefined, undefined);
    const result = await respond(place, peer, universal).catch((error: unknown) =>
      errorResponse(connectErrorOf(error)),
    );
    // Before it reuses a connection of HTTP/1.1, Connect discards the rest of the request, which `exec` still needs.
    const isDuplex = HANDLERS.get(new URL(universal.url).pathname)?.method.methodKind === "bidi_streaming";
    if (isDuplex && "shouldKeepAlive" in response) response.shouldKeepAlive = false;
    response.setHeader("cache-control", "no-store");
    await universalResponseToNodeResponse(result, response);
  };
  // The client has gone, or has sent something that is not a URL.
  work().catch(() => {
    if (response.headersSent) return void response.destroy();
    response.statusCode = 400;
    response.end();
  });
}
