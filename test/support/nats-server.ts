/** A real nats-server for tests, with a port and a store folder of its own. */

import { spawn, type ChildProcess } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { once } from "node:events";
import { connect, type NatsConnection, type NodeConnectionOptions } from "@nats-io/transport-node";
import { connectionOptions } from "../../scheduler/log/connection.ts";
import { until } from "./until.ts";
import { freePort } from "./free-port.ts";

const binary = (): string => {
  const places = [
    ...(process.env["PATH"] ?? "").split(delimiter),
    join(process.env["GODWIT_PREFIX"] ?? "/opt/godwit", "tools/bin"),
  ];
  const found = places.map((place) => join(place, "nats-server")).find((path) => existsSync(path));
  if (found === undefined) throw new Error("nats-server is missing: run deploy/setup.sh");
  return found;
};

export class NatsServer implements AsyncDisposable {
  readonly folder: string;
  readonly port: number;
  #child: ChildProcess | undefined;
  #isDisposed = false;

  private constructor(folder: string, port: number) {
    this.folder = folder;
    this.port = port;
  }

  /** @param options more lines for the server's configuration, and the contents of files beside it, by name */
  static async start({
    extra = "",
    files = {},
  }: {
    readonly extra?: string;
    readonly files?: { readonly [name: string]: string };
  } = {}): Promise<NatsServer> {
    const server = new NatsServer(await mkdtemp(join(tmpdir(), "godwit-nats-")), await freePort());
    try {
      await writeFile(
        join(server.folder, "nats.conf"),
        `jetstream { store_dir: "${join(server.folder, "store")}", sync_interval: always, max_file: 16GB }\n${extra}`,
      );
      for (const [name, content] of Object.entries(files))
        await writeFile(join(server.folder, name), content);
      await server.launch();
      return server;
    } catch (error) {
      await server[Symbol.asyncDispose]();
      throw error;
    }
  }

  get url(): string {
    return `127.0.0.1:${this.port}`;
  }

  /** Starts the server, also after kill(). It keeps its port. */
  async launch(): Promise<void> {
    // A test that has timed out may still be running after its clean-up.
    if (this.#isDisposed) throw new Error("this nats-server has been disposed of");
    const child = spawn(
      binary(),
      [
        "-c",
        join(this.folder, "nats.conf"),
        "-a",
        "127.0.0.1",
        "-p",
        String(this.port),
        "--ports_file_dir",
        this.folder,
      ],
      { stdio: "ignore" },
    );
    this.#child = child;
    const portsFile = `nats-server_${child.pid}.ports`;
    // The server writes this file once it listens on its ports.
    await until("nats-server to write its ports file", async () => {
      if (child.exitCode !== null) throw new Error(`nats-server exited with ${child.exitCode}`);
      if (!(await readdir(this.folder)).includes(portsFile)) return false;
      const { nats } = JSON.parse((await readFile(join(this.folder, portsFile), "utf8")) || "{}") as {
        nats?: string[];
      };
      return nats?.[0] !== undefined;
    });
  }

  async kill(): Promise<void> {
    const child = this.#child;
    this.#child = undefined;
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
    const exited = once(child, "exit");
    child.kill("SIGKILL");
    await exited;
  }

  async restart(): Promise<void> {
    await this.kill();
    await this.launch();
  }

  get settings(): NodeConnectionOptions {
    return { servers: this.url, ...connectionOptions };
  }
  async connect(): Promise<NatsConnection> {
    return connect(this.settings);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isDisposed = true;
    await this.kill();
    await rm(this.folder, { recursive: true, force: true });
  }
}
