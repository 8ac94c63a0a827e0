/** Forwards queries for external names to the host's own name servers. */

import { createSocket } from "node:dgram";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { connect, isIP, type Socket } from "node:net";

/** Timeout for one server. Even with two servers, a container gets an answer before it retries. */
const ANSWER_WITHIN_MS = 2_400;
const READ_AGAIN_MS = 5_000;
/** The C library has the same limit. */
const MAX_SERVERS = 3;
const DNS_PORT = 53;

export type Transport = "udp" | "tcp";

/** Over TCP, each message is prefixed with its length. */
export function framed(message: Buffer): Buffer {
  const length = Buffer.alloc(2);
  length.writeUInt16BE(message.byteLength);
  return Buffer.concat([length, message]);
}

export async function* messagesOn(socket: Socket): AsyncGenerator<Buffer> {
  let rest = Buffer.alloc(0);
  for await (const chunk of socket.iterator({ destroyOnReturn: false })) {
    rest = Buffer.concat([rest, chunk as Buffer]);
    while (rest.byteLength >= 2 && rest.byteLength >= 2 + rest.readUInt16BE()) {
      const end = 2 + rest.readUInt16BE();
      yield rest.subarray(2, end);
      rest = rest.subarray(end);
    }
  }
}

/** Each query has its own socket, so a spoofed answer has to guess its port too. */
async function askByUdp(server: string, query: Buffer, signal: AbortSignal): Promise<Buffer> {
  await using socket = createSocket(isIP(server) === 6 ? "udp6" : "udp4");
  socket.on("error", () => undefined); // `once` rejects with it, and a later one does not matter
  socket.connect(DNS_PORT, server);
  await once(socket, "connect", { signal });
  socket.send(query);
  for (;;) {
    const [answer] = (await once(socket, "message", { signal })) as [Buffer];
    if (answer.subarray(0, 2).equals(query.subarray(0, 2))) return answer;
  }
}

async function askByTcp(server: string, query: Buffer, signal: AbortSignal): Promise<Buffer | undefined> {
  const socket = connect({ host: server, port: DNS_PORT, signal });
  try {
    socket.write(framed(query));
    return (await messagesOn(socket).next()).value as Buffer | undefined;
  } finally {
    socket.destroy();
  }
}

export class Upstream {
  readonly #configured: readonly string[] | undefined;
  #servers: Promise<readonly string[]> = Promise.resolve([]);
  #readAtMs = -Infinity;

  /** @param configured undefined stands for those in /etc/resolv.conf */
  constructor(configured: readonly string[] | undefined) {
    this.#configured = configured;
  }

  async #ofHost(): Promise<readonly string[]> {
    if (performance.now() - this.#readAtMs > READ_AGAIN_MS) {
      this.#readAtMs = performance.now();
      this.#servers = readFile("/etc/resolv.conf", "utf8").then(
        (text) =>
          Array.from(text.matchAll(/^nameserver\s+(\S+)/gm), ([, address = ""]) => address).filter(isIP),
        () => [],
      );
    }
    return await this.#servers;
  }

  /** Returns the first answer as it is; undefined when no server gives one. */
  async ask(query: Buffer, transport: Transport): Promise<Buffer | undefined> {
    for (const server of (this.#configured ?? (await this.#ofHost())).slice(0, MAX_SERVERS)) {
      const ask = transport === "udp" ? askByUdp : askByTcp;
      const answer = await ask(server, query, AbortSignal.timeout(ANSWER_WITHIN_MS)).catch(() => undefined);
      if (answer !== undefined) return answer;
    }
    return undefined;
  }
}
