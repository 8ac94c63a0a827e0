/** The thread that serves HTTP. Each connection begins with a line from front.ts, which says who is at its other end. */

import { createServer as createHttp1Server } from "node:http";
import { createServer as createHttp2Server, type ServerHttp2Session } from "node:http2";
import { createServer, type Socket } from "node:net";
import { parentPort, workerData } from "node:worker_threads";

import { lowerThreadPriority } from "../../../shared/daemon/thread-priority.ts";
import type { ApiPlace } from "../../web/session.ts";
import { listenOn } from "../listen.ts";
import type { Peer } from "./forward.ts";
import { relayGrpc } from "./grpc-relay.ts";
import { answer } from "./routes.ts";

const MAX_CONNECTIONS = 2_000;
const MAX_STREAMS = 100;
/** A connection without a call is closed after this time. It is longer than the minute that most proxies keep one. */
const IDLE_MS = 75_000;

export interface HttpOrder extends ApiPlace {
  /** The path on which the thread listens. */
  readonly socket: string;
}

const order = workerData as HttpOrder;

function serveHttp1(socket: Socket, peer: Peer): void {
  // A stream may be silent, and an upload may last, for any length of time.
  const server = createHttp1Server({ keepAliveTimeout: IDLE_MS, requestTimeout: 0 }, (request, response) => {
    socket.setTimeout(0);
    answer(order, peer, request, response);
  });
  server.emit("connection", socket.setTimeout(IDLE_MS));
  socket.resume();
}

function serveHttp2(socket: Socket, peer: Peer): void {
  const server = createHttp2Server(
    { settings: { maxConcurrentStreams: MAX_STREAMS } },
    (request, response) => {
      if (/^application\/grpc($|\+)/.test(request.headers["content-type"] ?? ""))
        relayGrpc(order, peer, request, response);
      else answer(order, peer, request, response);
    },
  );
  // Streams that are open continue when their session is closed.
  server.on("session", (session: ServerHttp2Session) => session.setTimeout(IDLE_MS, () => session.close()));
  server.emit("connection", socket);
}

function greet(socket: Socket): void {
  let head = Buffer.alloc(0);
  const onReadable = (): void => {
    head = Buffer.concat([head, (socket.read() as Buffer | null) ?? Buffer.alloc(0)]);
    const end = head.indexOf("\n");
    if (end < 0) return;
    socket.off("readable", onReadable).unshift(head.subarray(end + 1));
    const peer = JSON.parse(head.subarray(0, end).toString()) as Peer;
    (peer.isHttp2 ? serveHttp2 : serveHttp1)(socket, peer);
  };
  socket.on("error", () => socket.destroy()).on("readable", onReadable);
}

lowerThreadPriority();
const server = createServer(greet);
server.maxConnections = MAX_CONNECTIONS;
// The server's sockets are closed when the thread is ended.
parentPort?.postMessage(await listenOn(server, { kind: "unix", path: order.socket }, new DisposableStack()));
