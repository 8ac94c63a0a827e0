/** Visits routes from a machine outside the cluster. The sites are workload/web-site.py. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { get, type IncomingMessage } from "node:http";
import { connect as connectHttp2 } from "node:http2";
import { connect as connectPlain } from "node:net";
import { createInterface } from "node:readline";
import { json } from "node:stream/consumers";
import { connect, type TLSSocket } from "node:tls";

import { WebSocket } from "ws";

import { createEntry } from "../../services/dev/api.ts";
import { ENTRY_ADDRESS } from "../../services/dev/plan.ts";
import { type TestCluster, until } from "./cluster.ts";
import { Outside } from "./peers.ts";

export const SITE = readFileSync(`${import.meta.dirname}/workload/web-site.py`, "utf8");

/** It joins unix sockets, which the test can reach, to TCP connections from the other namespace. */
const RELAY = `const [, folder, address] = process.argv;
for (const port of [80, 443])
  net.createServer((near) => stream.pipeline(near, net.connect(port, address), near, () => {})).listen(folder + "/" + port);`;

const soon = () => ({ signal: AbortSignal.timeout(40_000) });

export class Visitor {
  /** The authorities that it trusts. */
  roots: string[] = [];
  readonly namespace: string;
  readonly #folder: string;

  private constructor(namespace: string, folder: string) {
    this.namespace = namespace;
    this.#folder = folder;
  }

  /** Also gives the cluster its entry address. The visitor goes when the cluster does. */
  static async start(cluster: TestCluster): Promise<Visitor> {
    const [{ namespace }] = await Promise.all([Outside.start(cluster), createEntry(cluster.target)]);
    const folder = cluster.dev.dataDir;
    spawn("ip", ["netns", "exec", namespace, process.execPath, "-e", RELAY, folder, ENTRY_ADDRESS], {
      stdio: "ignore",
    }).unref();
    await until("the relay to listen", () => existsSync(`${folder}/443`));
    return new Visitor(namespace, folder);
  }

  #connect(servername: string, protocol = "http/1.1"): TLSSocket {
    return connect({ path: `${this.#folder}/443`, servername, ca: this.roots, ALPNProtocols: [protocol] });
  }

  /** Asks on a new connection. */
  async request(url: string, headers = {}): Promise<IncomingMessage> {
    const { host, pathname: path, protocol } = new URL(url);
    const createConnection = () =>
      protocol === "http:" ? connectPlain(`${this.#folder}/80`) : this.#connect(host);
    const [answer] = await once(
      get({ path, headers: { host, ...headers }, createConnection }),
      "response",
      soon(),
    ).catch((cause: unknown) => {
      // The stack of a socket's error does not tell which request it was.
      throw new Error(`${url}: ${String(cause)}`, { cause });
    });
    return answer as IncomingMessage;
  }

  /** Returns what the site has seen, and the fingerprint of its certificate. */
  async visit(address: string, headers = {}): Promise<Record<string, string>> {
    const answer = await this.request(`https://${address}`, headers);
    const { fingerprint256 } = (answer.socket as TLSSocket).getPeerCertificate();
    if (answer.statusCode !== 200) throw new Error(`${address} answers with ${answer.resume().statusCode}`);
    return {
      ...((await json(answer)) as object),
      fingerprint: fingerprint256.replaceAll(":", "").toLowerCase(),
    };
  }

  /** Opens a WebSocket, and a download each by HTTP/1.1 and HTTP/2. None of them ever reconnects. */
  async hold(host: string): Promise<{ check(): Promise<void>; finish(): Promise<void> }> {
    const faults: unknown[] = [];
    const note = (error: unknown) => void faults.push(error);
    const socket = new WebSocket(`ws://${host}/`, { createConnection: () => this.#connect(host) }).on(
      "error",
      note,
    );
    await once(socket, "open", soon());
    const session = connectHttp2(`https://${host}`, { createConnection: () => this.#connect(host, "h2") }).on(
      "error",
      note,
    );
    const inputs = [
      await this.request(`https://${host}/download`),
      session.request({ ":path": "/download" }),
    ];
    const downloads = inputs.map((input) => {
      const download = { lines: 0, isComplete: false };
      createInterface({ input })
        .on("error", note)
        .on("line", (line) => {
          if (line === "end") download.isComplete = true;
          else if (line !== String(download.lines++).padStart(16_383, "0"))
            note(`line ${download.lines} differs`);
        });
      return download;
    });
    const reach = async (what: string, holds: () => boolean): Promise<void> => {
      await until(what, () => faults.length > 0 || holds());
      if (faults.length > 0) throw new AggregateError(faults, `a connection to ${host} has failed`);
    };
    const check = async (): Promise<void> => {
      socket.send("hello");
      await once(socket, "message", soon());
      const before = downloads.map(({ lines }) => lines);
      await reach("the downloads to go on", () => downloads.every(({ lines }, at) => lines !== before[at]));
    };
    await check();
    return {
      check,
      finish: async () => {
        await check();
        await this.visit(`${host}/finish`);
        await reach("the downloads to end", () => downloads.every(({ isComplete }) => isComplete));
        socket.terminate();
        session.destroy();
      },
    };
  }
}
