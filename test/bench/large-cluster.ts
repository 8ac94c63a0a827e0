/** Runs the real API with its page, in a process of its own, in front of many simulated nodes. */

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { setPriority, tmpdir } from "node:os";

import { ServiceSpec } from "../../proto/gen/godwit/v1/service.ts";
import { freePort } from "../support/free-port.ts";
import { NatsServer } from "../support/nats-server.ts";
import { tarOf } from "../../services/api/image/testing/archives.ts";
import { runInNewProcess } from "../../services/cli/testing/run-command.ts";
import { connect, type Godwit } from "../../services/client/mod.ts";
import { until } from "../e2e/cluster.ts";

const API = `${import.meta.dirname}/../../services/api/main.ts`;
const NODES = `${import.meta.dirname}/scheduler/simulated-nodes.ts`;
const REPLICAS = 500;
const PROJECTS = 10;

export class LargeCluster implements AsyncDisposable {
  readonly #stack: AsyncDisposableStack;
  readonly root: Godwit;
  readonly socket: string;
  readonly page: string;
  readonly apiPid: number;

  private constructor(
    stack: AsyncDisposableStack,
    parts: Pick<LargeCluster, "apiPid" | "page" | "root" | "socket">,
  ) {
    this.#stack = stack;
    ({ apiPid: this.apiPid, page: this.page, root: this.root, socket: this.socket } = parts);
  }

  /** The containers belong to services in the projects team-0 to team-9. */
  static async start(nodes: number, containers: number, settings: object = {}): Promise<LargeCluster> {
    await using stack = new AsyncDisposableStack();
    const start = (...words: string[]): ChildProcess => {
      const child = spawn(process.execPath, words, { stdio: ["pipe", "ignore", "inherit"] });
      const ended = once(child, "exit");
      stack.defer(async () => void (child.kill("SIGKILL"), await ended));
      return child;
    };
    const { path } = stack.use(mkdtempDisposableSync(`${tmpdir()}/godwit-large-`));
    const { url } = stack.use(await NatsServer.start());
    const [socket, page] = [`unix:${path}/api.sock`, `127.0.0.1:${await freePort()}`];
    const config = {
      schedulerId: "s1",
      natsUrl: url,
      listen: [socket],
      dataDir: path,
      webListen: page,
      leaseMs: 60_000,
      logLevel: "warn",
    };
    writeFileSync(`${path}/api.json`, JSON.stringify({ ...config, ...settings }));
    const { pid: apiPid = 0 } = start(API, "--config", `${path}/api.json`);
    const root = stack.use(await until("the API", () => connect({ address: socket })));
    // Real hosts have processors of their own. Collecting this one's garbage would take two for a second.
    const hosts = start("--single-threaded-gc", NODES, url, String(nodes), "5000", "voters");
    if (hosts.pid !== undefined) setPriority(hosts.pid, 19);
    await until("the nodes", async () => (await root.overview()).hostsReady === nodes, 300_000);
    const stdin = await tarOf([{ name: "app", content: "app" }]);
    await runInNewProcess(["image", "import", "base", "-"], { api: socket, stdin, timeoutMs: 60_000 });
    for (let number = 0; number < containers / REPLICAS; number += 1) {
      const template = { image: "base", project: `team-${number % PROJECTS}` };
      const update = { batch: REPLICAS };
      await root.applyServices({
        services: [
          { spec: ServiceSpec.create({ name: `app${number}`, replicas: REPLICAS, template, update }) },
        ],
      });
    }
    await until(
      "the containers",
      async () => (await root.overview()).containersRunning === containers,
      500_000,
    );
    return new LargeCluster(stack.move(), { root, socket, page, apiPid });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#stack.disposeAsync();
  }
}
