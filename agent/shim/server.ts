/** Answers the agent's requests on the shim's socket. */

import { chmodSync, rmSync } from "node:fs";
import { createServer, type Server, type Socket } from "node:net";

import { GodwitError } from "../../shared/error.ts";
import { isListening } from "../../shared/net/socket-probe.ts";
import type { ContainerTable } from "./container-table.ts";
import type { ShimAnswer, ShimEvent, ShimRequest } from "./protocol.ts";

/** Largest request. Requests are small: two paths and two unfinished lines in base64. */
const REQUEST_BYTES = 256 * 1024;

/**
 * Gives clients access to the container table and nothing else. The mode of the socket (0600) decides who may
 * connect.
 */
export class ShimServer implements Disposable {
  readonly #table: ContainerTable;
  readonly #server: Server;
  readonly #clients = new Set<Socket>();
  readonly #startedAtMs = Date.now();

  constructor(table: ContainerTable) {
    this.#table = table;
    this.#server = createServer((client) => this.#serve(client));
  }

  /** @throws GodwitError when another shim answers on this socket. */
  async listen(path: string): Promise<void> {
    if (await isListening(path))
      throw new GodwitError("exists", `another shim is running: it answers on ${path}`);
    rmSync(path, { force: true });
    const umask = process.umask(0o177);
    try {
      await new Promise<void>((resolve, reject) => {
        this.#server.once("error", reject);
        this.#server.listen(path, resolve);
      });
    } catch (cause) {
      throw new GodwitError("internal", `cannot listen on ${path}: ${(cause as Error).message}`, { cause });
    } finally {
      process.umask(umask);
    }
    chmodSync(path, 0o600);
  }

  publish(event: ShimEvent): void {
    for (const client of this.#clients) send(client, event);
  }

  [Symbol.dispose](): void {
    this.#server.close();
    for (const client of this.#clients) client.destroy();
  }

  #serve(client: Socket): void {
    this.#clients.add(client);
    client.on("close", () => this.#clients.delete(client));
    client.on("error", () => client.destroy());
    client.setEncoding("utf8");
    let pending = "";
    client.on("data", (text: string) => {
      pending += text;
      for (let end = pending.indexOf("\n"); end >= 0; end = pending.indexOf("\n")) {
        const line = pending.slice(0, end);
        pending = pending.slice(end + 1);
        send(client, this.#answer(line));
      }
      if (pending.length > REQUEST_BYTES) client.destroy();
    });
    send(client, { event: "hello", shimPid: process.pid, startedAtMs: this.#startedAtMs });
  }

  #answer(line: string): ShimAnswer {
    try {
      const request = parseRequest(line);
      const { id } = request;
      switch (request.op) {
        case "attach":
          return { id, ok: true, ...this.#table.attach(request) };
        case "setInit":
          this.#table.setInit(request.container, request.initPid, request.startTicks);
          return { id, ok: true };
        case "detach":
          return { id, ok: true, ...this.#table.detach(request.container) };
        case "status":
          return { id, ok: true, containers: this.#table.status() };
      }
    } catch (error) {
      const { message, code } = GodwitError.from(error);
      return { id: idOf(line), ok: false, error: message, code };
    }
  }
}

export function parseRequest(line: string): ShimRequest & { id: number } {
  let value: unknown;
  try {
    value = JSON.parse(line);
  } catch (cause) {
    throw new GodwitError("invalid", "a request is not JSON", { cause });
  }
  const fields = fieldsOf(value);
  const is = (type: string, ...names: string[]): boolean =>
    names.every((name) => typeof fields[name] === type);
  const optional = (type: string, name: string): boolean =>
    fields[name] === undefined || typeof fields[name] === type;
  const legal =
    is("number", "id") &&
    ((fields["op"] === "attach" &&
      is("string", "container", "dir", "stdout", "stderr") &&
      is("number", "initPid") &&
      optional("number", "startTicks") &&
      optional("number", "logBytes") &&
      (fields["partial"] === undefined || isPartial(fields["partial"]))) ||
      (fields["op"] === "setInit" &&
        is("string", "container") &&
        is("number", "initPid") &&
        optional("number", "startTicks")) ||
      (fields["op"] === "detach" && is("string", "container")) ||
      fields["op"] === "status");
  if (!legal) throw new GodwitError("invalid", `a request is malformed: ${line.slice(0, 200)}`);
  return value as ShimRequest & { id: number };
}

const fieldsOf = (value: unknown): Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null ? (value as Record<string, unknown>) : {};

function isPartial(value: unknown): boolean {
  const { o, e } = fieldsOf(value);
  return typeof o === "string" && typeof e === "string";
}

/** Returns the id of a request that failed, so that the client knows which one; 0 when it has none. */
function idOf(line: string): number {
  try {
    const { id } = fieldsOf(JSON.parse(line));
    return typeof id === "number" ? id : 0;
  } catch {
    return 0;
  }
}

function send(client: Socket, message: ShimAnswer | ShimEvent): void {
  client.write(`${JSON.stringify(message)}\n`);
}
