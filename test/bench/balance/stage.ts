/** The containers of one run of a scenario, with their clients. */

import { REDIS_COMMAND, type TestCluster } from "../../e2e/cluster.ts";
import { Clients } from "./clients.ts";

export class Stage implements AsyncDisposable {
  readonly cluster: TestCluster;
  readonly clients: Clients;
  readonly #commands = new Map<string, readonly string[]>();

  constructor(cluster: TestCluster) {
    this.cluster = cluster;
    const { dataDir, nodes } = cluster.dev;
    // The clients need a host's network, but its capacity does not apply to them.
    const enter = `${import.meta.dirname}/../../../services/dev/enter.ts`;
    this.clients = new Clients([process.execPath, enter, dataDir, nodes.at(-1)?.name ?? ""]);
  }

  /** Starts containers one after the other, each on its node, and connects a client to each redis. */
  async start(
    nodes: Readonly<Record<string, string>>,
    command: readonly string[] = REDIS_COMMAND,
  ): Promise<void> {
    for (const [name, node] of Object.entries(nodes)) {
      this.#commands.set(name, command);
      await this.cluster.must("run", "--node", node, name, "redis", "--", ...command);
      if (command[0] === REDIS_COMMAND[0])
        await this.clients.connect(name, (await this.cluster.container(name)).address);
    }
  }

  /** Removes a container and starts a new one in its place. */
  async restart(name: string, node: string): Promise<void> {
    await this.cluster.must("rm", "-f", name);
    await this.start({ [name]: node }, this.#commands.get(name));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.clients[Symbol.asyncDispose]();
    await this.cluster.must("balance", "set", "--policy", "off");
    if (this.#commands.size > 0) await this.cluster.must("rm", "-f", ...this.#commands.keys());
  }
}
