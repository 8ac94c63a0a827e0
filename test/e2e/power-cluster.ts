/** A cluster that saves power. Its commands are a script that stops and starts the agents of its hosts. */

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { TestCluster, until } from "./cluster.ts";

export const COMMAND_SECONDS = 4;
const SCRIPT = `${import.meta.dirname}/fixture/power-switch.sh`;

export type Misbehaviour = "fails" | "hangs" | "is ignored";

export class PowerCluster implements AsyncDisposable {
  readonly cluster: TestCluster;
  readonly #folder: string;

  private constructor(cluster: TestCluster, folder: string) {
    this.cluster = cluster;
    this.#folder = folder;
  }

  /** Only the hosts from n4 on may be switched off. */
  static async start(nodes: number, programs: { readonly apiMain?: string } = {}): Promise<PowerCluster> {
    const folder = mkdtempSync(join(tmpdir(), "godwit-power-"));
    const [off, on] = ["off", "on"].map((action) => ["/bin/sh", SCRIPT, folder, action, "{node}"]);
    const power = { off, on, commandSeconds: COMMAND_SECONDS, offSeconds: 1, onSeconds: 40 };
    await using stack = new AsyncDisposableStack();
    stack.defer(() => rmSync(folder, { recursive: true }));
    const cluster = stack.use(
      await TestCluster.start(nodes, { leaseMs: 6_000, apiSettings: { power }, ...programs }),
    );
    for (const { dataDir, name, shimPid } of cluster.dev.nodes) {
      writeFileSync(join(folder, `${name}.shim`), String(shimPid()));
      writeFileSync(join(folder, `${name}.records`), `${dataDir}/containers`);
    }
    await cluster.must("node", "exempt", "n1", "n2", "n3");
    stack.move();
    return new PowerCluster(cluster, folder);
  }

  async savePower(policy = "auto"): Promise<void> {
    await this.cluster.must(
      "balance",
      "set",
      "--policy",
      policy,
      "--save-power",
      "--low-for",
      "2s",
      "--round",
      "1s",
    );
  }

  /** Without `how`, the command works again. */
  misbehave(action: "on" | "off", node: string, how?: Misbehaviour): void {
    writeFileSync(join(this.#folder, `${action}-${node}`), how ?? "");
  }

  #lines(file: string): string[] {
    const path = join(this.#folder, file);
    return existsSync(path) ? readFileSync(path, "utf8").trim().split("\n") : [];
  }
  /** Lists the commands that were run, as in "off n4". */
  get commands(): string[] {
    return this.#lines("commands");
  }
  /** Lists the hosts that had a container when "off" was run for them. */
  get harmed(): string[] {
    return this.#lines("harmed");
  }

  async untilState(node: string, state: string): Promise<void> {
    await until(
      `${node} to be ${state}`,
      async () => {
        const now = (await this.cluster.nodes()).find(({ name }) => name === node)?.state;
        if (now === state) return true;
        const { powerRemarks } = await this.cluster.json<{ powerRemarks: string[] }>("balance");
        throw new Error(`it is ${now}; ${powerRemarks.join("; ")}`);
      },
      120_000,
    );
  }

  untilWarning(part: string): Promise<string> {
    return until(`the warning "${part}"`, async () => {
      const { warnings } = await this.cluster.json<{ warnings: string[] }>("status");
      return warnings.find((warning) => warning.includes(part));
    });
  }

  /** Returns the kinds of the node's events. */
  async eventsOf(node: string): Promise<string[]> {
    const lines = (await this.cluster.must("events", "--subject", node)).trim().split("\n");
    return lines.map((line) => line.split(/\s+/)[1] ?? "");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { name } of this.cluster.dev.nodes) this.cluster.dev.signal(name, "SIGCONT");
    await this.cluster[Symbol.asyncDispose]();
    rmSync(this.#folder, { recursive: true });
  }
}
