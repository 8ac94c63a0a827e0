/**
 * Takes orders from control machines: the program of godwit-machine.service. It needs neither nats-server nor an agent,
 * so it works while those are replaced or gone. systemd starts it for a connection, and it ends when it is idle.
 */

import type { IncomingMessage } from "node:http";
import { createServer } from "node:https";
import type { TLSSocket } from "node:tls";

import { GodwitError } from "../../../shared/error.ts";
import { VERSION } from "../../../shared/daemon/version.ts";
import { ROLES } from "../../api/membership/authority.ts";
import { remark } from "../../local/say.ts";
import { pairOf, readText } from "../files.ts";
import { BODY_HEADER, ORDERS, type Verb } from "./orders.ts";

const IDLE_MS = 20_000;
const PATIENCE_MS = 30_000;
const MAX_CONNECTIONS = 64;
/** systemd passes its socket as this descriptor. */
const SOCKET = 3;
const READING: readonly Verb[] = ["awaitAgent", "describe", "examine", "inventory"];
/** After these orders, this process has outdated code or certificates. */
const OUTDATING: readonly Verb[] = ["install", "trust"];

/** Orders that change something run one after the other. */
let turn: Promise<unknown> = Promise.resolve();
let underWay = 0;

async function carryOut(request: IncomingMessage): Promise<unknown> {
  const socket = request.socket as TLSSocket;
  const { CN, OU } = socket.getPeerCertificate().subject;
  if (OU !== ROLES.control) throw new GodwitError("refused", "only control machines give orders here");
  const verb = (request.url ?? "").slice(1) as Verb;
  if (!Object.hasOwn(ORDERS, verb))
    throw new GodwitError(
      "invalid",
      `Godwit ${VERSION} does not know the order '${verb}': upgrade this machine`,
    );
  const body = JSON.parse(Buffer.from(String(request.headers[BODY_HEADER]), "base64").toString()) as never;
  const run = (): unknown => ORDERS[verb](body, request);
  if (READING.includes(verb)) return await run();
  remark(`${verb}, ordered by ${String(CN)} at ${socket.remoteAddress}`);
  const result = turn.then(run);
  turn = result.catch(() => undefined);
  return await result.finally(() => OUTDATING.includes(verb) && server.close());
}

const server = createServer(
  {
    cert: readText(pairOf("host").certFile),
    key: readText(pairOf("host").keyFile),
    ca: readText(pairOf("ca").certFile),
    minVersion: "TLSv1.3",
    requestCert: true,
    rejectUnauthorized: true,
    handshakeTimeout: PATIENCE_MS,
    headersTimeout: PATIENCE_MS,
    requestTimeout: 3_600_000,
    maxHeaderSize: 256 * 1024,
  },
  (request, response) => {
    const send = (status: number, body: unknown): void => {
      underWay -= 1;
      idle.refresh();
      response.writeHead(status, { connection: "close" }).end(JSON.stringify(body ?? null));
    };
    underWay += 1;
    carryOut(request).then(
      (answer) => send(200, answer),
      (error: unknown) => {
        const { code, message } = GodwitError.from(error);
        remark(message);
        send(400, { code, message });
      },
    );
  },
);
const idle = setTimeout(() => (underWay > 0 ? idle.refresh() : server.close()), IDLE_MS).unref();
server.maxConnections = MAX_CONNECTIONS;
server.listen({ fd: SOCKET });
