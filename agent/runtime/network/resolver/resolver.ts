/** The name server of this host's containers, over UDP and TCP. */

import { createSocket } from "node:dgram";
import { once } from "node:events";
import { createServer, type Socket } from "node:net";

import dns, { type Answer, type DecodedPacket } from "dns-packet";
import type { Logger } from "pino";

import type { Directory } from "../../../../proto/contract/directory-reader.ts";
import { orUndefined } from "../../../../shared/or-undefined.ts";
import { answersTo } from "./answers.ts";
import { Rations } from "./rations.ts";
import { framed, messagesOn, type Transport, type Upstream } from "./upstream.ts";
import { PORTS } from "../../../../proto/contract/ports.ts";

const Code = { noError: 0, serverFailure: 2, noSuchName: 3, notImplemented: 4, refused: 5 } as const;
/** A question has one name of at most 255 bytes. The rest is room for options. */
const LONGEST_QUERY_BYTES = 1_024;
/** Every client accepts an answer of this size. Addresses that do not fit are left out. */
const LONGEST_ANSWER_BYTES = 512;
const MAX_ANSWERS = 32;
const IDLE_MS = 10_000;
/** While the agent is busy, one container's queries would soon fill the usual queue. net.core.rmem_max caps this size. */
const QUEUE_BYTES = 4 * 1024 ** 2;

function replyTo(
  { flags = 0, id, questions }: DecodedPacket,
  code: number,
  answers: readonly Answer[] = [],
): Buffer {
  const authority = code === Code.noError || code === Code.noSuchName ? dns.AUTHORITATIVE_ANSWER : 0;
  const given = (flags & dns.RECURSION_DESIRED) | dns.RECURSION_AVAILABLE | authority | code;
  const reply = {
    type: "response" as const,
    id,
    flags: given,
    questions,
    answers: answers.slice(0, MAX_ANSWERS),
  };
  while (reply.answers.length > 1 && dns.encodingLength(reply) > LONGEST_ANSWER_BYTES) reply.answers.pop();
  return dns.encode(reply);
}

export class Resolver implements Disposable {
  readonly #directory: () => Directory;
  readonly #upstream: Upstream;
  readonly #logger: Logger;
  /** A flood of questions must not keep the agent from its other work, or other containers from their answers. */
  readonly #rations = new Rations();
  #listening: { readonly address: string; readonly sockets: DisposableStack } | undefined;

  constructor(directory: () => Directory, upstream: Upstream, logger: Logger) {
    this.#directory = directory;
    this.#upstream = upstream;
    this.#logger = logger;
  }

  /** Idempotent. Calls must not overlap. */
  async listen(address: string, port = PORTS.resolver): Promise<void> {
    if (this.#listening?.address === address) return;
    this[Symbol.dispose]();
    using sockets = new DisposableStack();
    const udp = sockets.adopt(createSocket({ type: "udp4", recvBufferSize: QUEUE_BYTES }), (socket) =>
      socket.close(),
    );
    const tcp = sockets.adopt(createServer(), (server) => server.close());
    const clients = sockets.adopt(new Set<Socket>(), (all) => all.forEach((one) => one.destroy()));
    udp.on("message", (query, from) => {
      void this.#answer(from.address, query, "udp")
        .then((reply) => {
          if (reply !== undefined && this.#listening !== undefined)
            udp.send(reply, from.port, from.address, () => undefined);
        })
        .catch(() => undefined); // the socket was closed meanwhile
    });
    tcp.on("connection", (socket) => {
      clients.add(socket);
      socket.on("error", () => undefined); // it ends the loop in #serve
      void this.#serve(socket)
        .catch(() => undefined)
        .finally(() => clients.delete(socket.destroy()));
    });
    await Promise.all([
      once(udp.bind(port, address), "listening"),
      once(tcp.listen(port, address), "listening"),
    ]);
    for (const socket of [udp, tcp])
      socket.on("error", (error) => this.#logger.warn({ err: error }, "the resolver had an error"));
    this.#listening = { address, sockets: sockets.move() };
  }

  async #serve(socket: Socket): Promise<void> {
    const from = socket.remoteAddress ?? "";
    using turn = this.#directory().byAddress.has(from) ? this.#rations.openSocket(from) : undefined;
    if (turn === undefined) return;
    socket.setTimeout(IDLE_MS, () => socket.destroy());
    for await (const query of messagesOn(socket)) {
      const reply = await this.#answer(from, query, "tcp");
      if (reply === undefined) return;
      await new Promise((resolve) => socket.write(framed(reply), resolve));
    }
  }

  /** Returns undefined if the query is to be dropped. */
  async #answer(from: string, bytes: Buffer, transport: Transport): Promise<Buffer | undefined> {
    const directory = this.#directory();
    const asker = directory.byAddress.get(from);
    if (asker === undefined || bytes.byteLength > LONGEST_QUERY_BYTES || !this.#rations.ask(from))
      return undefined;
    const query = orUndefined(() => dns.decode(bytes));
    if (query === undefined) return undefined;
    if (query.type !== "query") return undefined;
    const [question, second] = query.questions ?? [];
    const opcode = ((query.flags ?? 0) >> 11) & 0xf;
    if (question === undefined || second !== undefined || opcode !== 0)
      return replyTo(query, Code.notImplemented);
    const verdict = answersTo(directory, asker, question);
    if (verdict === "no such name") return replyTo(query, Code.noSuchName);
    if (verdict !== "outside") return replyTo(query, Code.noError, verdict);
    // DNS queries can leak data, so they are not forwarded for a container without outbound access.
    if (!directory.hasWayOut(asker)) return replyTo(query, Code.refused);
    using turn = this.#rations.openSocket(from);
    return (turn && (await this.#upstream.ask(bytes, transport))) ?? replyTo(query, Code.serverFailure);
  }

  [Symbol.dispose](): void {
    this.#listening?.sockets.dispose();
    this.#listening = undefined;
  }
}
