/**
 * Opens the sockets that the API listens on: unix sockets that only their owner may open, and
 * TCP with TLS.
 */

import { lstatSync } from "node:fs";
import { chmod, lstat, mkdir, readFile, rm } from "node:fs/promises";
import { once } from "node:events";
import { type AddressInfo, connect, type Server as NetServer, type Socket } from "node:net";
import { createServer } from "node:tls";
import { dirname } from "node:path";
import { ServerCredentials, type Server } from "@grpc/grpc-js";
import { GodwitError, messageOf } from "../../shared/error.ts";
import type { ListenAddress, TlsFiles } from "./config.ts";
import { turnAway } from "./expired-client.ts";

/** Binds `server` to `address`. Returns the address as clients write it, with the real port where 0 was asked for. */
export async function bind(
  server: Server,
  address: ListenAddress,
  tls: TlsFiles | undefined,
  stack: DisposableStack,
): Promise<string> {
  if (address.kind === "unix") {
    await makeRoom(address.path);
    const target = `unix:${address.path}`;
    await bindTarget(server, target, ServerCredentials.createInsecure());
    await chmod(address.path, 0o600);
    return target;
  }
  if (tls !== undefined) return await listenOn(await tlsServer(server, tls), address, stack);
  return targetOf({
    ...address,
    port: await bindTarget(server, targetOf(address), ServerCredentials.createInsecure()),
  });
}

function bindTarget(server: Server, target: string, credentials: ServerCredentials): Promise<number> {
  const { promise, resolve, reject } = Promise.withResolvers<number>();
  server.bindAsync(target, credentials, (error, port) => {
    if (error === null) resolve(port);
    else reject(new GodwitError("invalid", `cannot listen on ${target}: ${error.message}`, { cause: error }));
  });
  return promise;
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
async function tlsServer(server: Server, tls: TlsFiles): Promise<NetServer> {
  const injector = server.createConnectionInjector(ServerCredentials.createInsecure());
  const options = {
    ...(await readTls(tls)),
    requestCert: true,
    rejectUnauthorized: false,
    ALPNProtocols: ["h2"],
  };
  return createServer({ ...options, noDelay: true }, (socket) => {
    if (socket.authorized || socket.getPeerX509Certificate() === undefined) injector.injectConnection(socket);
    else turnAway(socket);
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
