/**
 * Opens the sockets that the API listens on: unix sockets that only their owner may open, and
 * TCP with TLS. Each of them takes both gRPC and HTTP.
 */

import { lstatSync } from "node:fs";
import { chmod, lstat, mkdir, readFile, rm } from "node:fs/promises";
import { once } from "node:events";
import {
  type AddressInfo,
  connect,
  createServer as createPlainServer,
  type Server as NetServer,
  type Socket,
} from "node:net";
import { createServer } from "node:tls";
import { dirname } from "node:path";
import { ServerCredentials, type Server } from "@grpc/grpc-js";
import { GodwitError, messageOf } from "../../shared/error.ts";
import type { ListenAddress, TlsFiles } from "./config.ts";
import { turnAway } from "./expired-client.ts";

const HTTP2_WORD = "PRI";

/** The two servers that share each of the API's addresses. */
export interface Protocols {
  readonly grpc: Server;
  readonly http: (socket: Socket) => void;
}

/** Listens on `address`. Returns the address as clients write it, with the real port where 0 was asked for. */
export async function bind(
  { grpc, http }: Protocols,
  address: ListenAddress,
  tls: TlsFiles | undefined,
  stack: DisposableStack,
): Promise<string> {
  const injector = grpc.createConnectionInjector(ServerCredentials.createInsecure());
  const take: Take = (socket, isGrpc) => (isGrpc ? injector.injectConnection(socket) : http(socket));
  if (address.kind === "unix") {
    const target = await listenOn(plainServer(take), address, stack);
    await chmod(address.path, 0o600);
    return target;
  }
  if (tls !== undefined) return await listenOn(await tlsServer(take, tls), address, stack);
  if (address.host !== "localhost") return await listenOn(plainServer(take), address, stack);
  // Clients may resolve "localhost" to 127.0.0.1 or ::1. The second is optional, because a machine may have no IPv6.
  const first = plainServer(take);
  await listenOn(first, { ...address, host: "127.0.0.1" }, stack);
  const { port } = first.address() as AddressInfo;
  await listenOn(plainServer(take), { ...address, host: "::1", port }, stack).catch(() => undefined);
  return targetOf({ ...address, port });
}

type Take = (socket: Socket, isGrpc: boolean) => void;

const plainServer = (take: Take): NetServer =>
  createPlainServer({ noDelay: true }, (socket) => byFirstWord(socket, take));

/** Without ALPN, a gRPC client is recognised by the first word of the HTTP/2 preface. */
function byFirstWord(socket: Socket, take: Take): void {
  const onReadable = (): void => {
    const word = socket.read(HTTP2_WORD.length) as Buffer | null;
    if (word === null) return;
    if (word.length < HTTP2_WORD.length) return void socket.destroy();
    socket.off("readable", onReadable).unshift(word);
    take(socket, word.toString() === HTTP2_WORD);
  };
  socket.on("error", () => socket.destroy()).on("readable", onReadable);
}

export async function readTls(tls: TlsFiles): Promise<{ ca: Buffer; key: Buffer; cert: Buffer }> {
  try {
    const [ca, key, cert] = await Promise.all([
      readFile(tls.caFile),
      readFile(tls.keyFile),
      readFile(tls.certFile),
    ]);
    return { ca, key, cert };
  } catch (error) {
    throw new GodwitError("invalid", `tls: ${messageOf(error)}`, { cause: error });
  }
}

/**
 * A client with a token has no certificate, but one that shows a certificate must have it from the authority. grpc-js
 * cannot tell these cases apart, so it gets the connections after the handshake.
 */
async function tlsServer(take: Take, tls: TlsFiles): Promise<NetServer> {
  const offeredOnlyHttp2 = new WeakSet<Socket>();
  const options = {
    ...(await readTls(tls)),
    requestCert: true,
    rejectUnauthorized: false,
    // grpc-js cannot share a connection, so the handshake decides: gRPC clients do not offer HTTP/1.1, and others do.
    ALPNCallback(this: Socket, { protocols }: { protocols: string[] }) {
      if (protocols.includes("h2") && !protocols.includes("http/1.1")) offeredOnlyHttp2.add(this);
      return ["h2", "http/1.1"].find((one) => protocols.includes(one));
    },
  };
  return createServer({ ...options, noDelay: true }, (socket) => {
    if (!socket.authorized && socket.getPeerX509Certificate() !== undefined) turnAway(socket);
    else if (socket.alpnProtocol === false) byFirstWord(socket, take);
    else take(socket, offeredOnlyHttp2.has(socket));
  });
}

/** Makes a server listen until the stack is disposed of. Returns the address as `bind` does. */
export async function listenOn(
  server: NetServer,
  address: ListenAddress,
  stack: { defer(end: () => void): void },
): Promise<string> {
  if (address.kind === "unix") await makeRoom(address.path);
  try {
    await once(server.listen(address), "listening");
  } catch (cause) {
    throw new GodwitError("invalid", `cannot listen on ${targetOf(address)}: ${messageOf(cause)}`, { cause });
  }
  const sockets = new Set<Socket>();
  server.on("connection", (socket) => sockets.add(socket.once("close", () => sockets.delete(socket))));
  stack.defer(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return targetOf(
    address.kind === "unix" ? address : { ...address, port: (server.address() as AddressInfo).port },
  );
}

const targetOf = (address: ListenAddress): string =>
  address.kind === "unix"
    ? `unix:${address.path}`
    : `${address.host.includes(":") ? `[${address.host}]` : address.host}:${address.port}`;

/** Makes a private folder for the socket, and removes the socket of a process that has ended. */
async function makeRoom(path: string): Promise<void> {
  const folder = dirname(path);
  await mkdir(folder, { recursive: true, mode: 0o700 });
  const { mode, uid } = await lstat(folder);
  if (uid !== process.getuid?.())
    throw new GodwitError("invalid", `the folder ${folder} of the socket belongs to another user`);
  if ((mode & 0o022) !== 0)
    throw new GodwitError(
      "invalid",
      `the folder ${folder} of the socket is writable by other users; run chmod 700 ${folder}`,
    );
  const found = lstatSync(path, { throwIfNoEntry: false });
  if (found === undefined) return;
  if (!found.isSocket())
    throw new GodwitError("invalid", `${path} exists and is not a socket; remove it or choose another path`);
  if (await isListening(path))
    throw new GodwitError("invalid", `another process is listening on ${path}; is the API already running?`);
  await rm(path);
}

function isListening(path: string): Promise<boolean> {
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const socket = connect(path);
  socket.on("connect", () => resolve(true));
  socket.on("error", () => resolve(false));
  return promise.finally(() => socket.destroy());
}
