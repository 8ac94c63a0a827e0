/** Runs the holder (agent/c/holder, ../holder) in a container, and freezes it in each way that Godwit has. */

import { readFileSync } from "node:fs";

import { WITH_CROWD } from "../../../proto/contract/crowd-fault.ts";
import { type MoveRow, TestCluster, until } from "../../e2e/cluster.ts";
import { heldProcess, orderHold, withdrawHold } from "../../faults/hold.ts";
import { holderImage } from "../image.ts";
import { RandomProgram } from "../random-program.ts";

/** A container is rehearsed only before its first dump. A restored checkpoint has lost its connections. */
export const FREEZES = [
  ...[
    "precopy",
    "postcopy",
    "stop-and-copy",
    "unverified",
    "aborted-dump",
    "aborted-restore",
    "checkpoint",
    "sleep",
  ],
  ...["rehearsal", "restored-checkpoint"],
] as const;
export type Freeze = (typeof FREEZES)[number];

export const startCluster = (
  agentMain = `${import.meta.dirname}/../fixture/rehearsing-agent.ts`,
): Promise<TestCluster> =>
  TestCluster.start(2, { agentMain, images: { holder: holderImage() }, leaseMs: 240_000, rehearsals: true });

export const AS_USER = ["--user", "1000:1000"];

export class Holder extends RandomProgram {
  readonly #cluster: TestCluster;

  constructor(cluster: TestCluster, name: string, slowness = 1) {
    super(cluster, name, slowness);
    this.#cluster = cluster;
  }

  async freeze(way: Freeze): Promise<void> {
    const [cluster, name] = [this.#cluster, this.name];
    const { id, node } = await cluster.container(name);
    const other = node === "n1" ? "n2" : "n1";
    const checkpoint = () => cluster.json<{ id: string }>("checkpoint", "create", name);
    const ways: Record<Freeze, () => Promise<unknown>> = {
      precopy: () => this.move("--verify", "--mode", "precopy"),
      postcopy: () => this.move("--verify", "--mode", "postcopy"),
      "stop-and-copy": () => this.move("--verify", "--mode", "checkpoint"),
      unverified: () => this.move("--no-verify"),
      "aborted-dump": () => this.#abortAt(node, "criu post-dump", other),
      "aborted-restore": () => this.#abortAt(other, "phase RESTORED", other),
      checkpoint,
      sleep: () => cluster.must("sleep", name).then(() => cluster.must("wake", name)),
      rehearsal: () => this.#rehearse(node, id),
      "restored-checkpoint": async () => {
        const made = await checkpoint();
        await cluster.must("stop", name);
        await cluster.must("checkpoint", "restore", made.id);
        await until(`${name} to run`, async () => (await cluster.container(name)).state === "running");
      },
    };
    await ways[way]();
    cluster.checkRestores();
  }

  /** Moves it to the other of n1 and n2. */
  async move(...flags: string[]): Promise<MoveRow> {
    const to = (await this.#cluster.container(this.name)).node === "n1" ? "n2" : "n1";
    const { code, stderr, stdout } = await this.#cluster.cli(["move", this.name, to, ...flags, "-o", "json"]);
    if (code !== 0 || stderr.includes(WITH_CROWD)) throw new Error(stderr.trim());
    const moved = JSON.parse(stdout) as MoveRow;
    if (moved.state !== "finished" || moved.verified !== flags.includes("--verify"))
      throw new Error(`the move is not what was asked for: ${JSON.stringify(moved)}`);
    return moved;
  }

  async #abortAt(node: string, point: string, to: string): Promise<void> {
    const cluster = this.#cluster;
    const { stateDir } = cluster.dev.node(node);
    orderHold(stateDir, { point, when: "before" });
    const { id } = await cluster.startMove(this.name, to);
    const ended = cluster.watchMigration(id, () => false);
    let error: string | undefined;
    void ended.then((move) => (error = move.error), String);
    const pid = await until(
      `${node} to come to ${point}`,
      () => error ?? heldProcess(stateDir),
      120_000,
    ).finally(() => withdrawHold(stateDir));
    if (typeof pid === "string") throw new Error(pid);
    await cluster.cancelMove(id).finally(() => process.kill(pid, "SIGCONT"));
    const { state } = await ended;
    if (state !== "aborted") throw new Error(`the cancelled move is ${state}`);
  }

  async #rehearse(node: string, id: string): Promise<void> {
    const frozen = new RegExp(`${id}.*"rehearsal":."kind":"passed"`);
    await until("a rehearsal", async () => {
      await this.#cluster.must("move", this.name, "--dry-run");
      return frozen.test(readFileSync(this.#cluster.dev.node(node).logPath, "utf8"));
    });
  }
}
