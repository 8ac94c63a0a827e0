/** Gives the rows their cluster, in which the container `db` moves from n1 to n2. */

import { setTimeout as delay } from "node:timers/promises";

import { mustRun } from "../../../shared/programs/command.ts";
import type { MoveRow, TestCluster } from "../../e2e/cluster.ts";

/** A measurement waits this long for the hosts to free what the last one has left. */
const SETTLE_MS = 2_000;

export type Move = MoveRow & { readonly predicted: Pick<MoveRow, "blackoutMs" | "totalMs"> };

export async function timed(work: () => Promise<unknown>): Promise<number> {
  const beganAt = performance.now();
  await work();
  return performance.now() - beganAt;
}

export class Stage {
  readonly cluster: TestCluster;
  readonly #traces: boolean;
  readonly #images = new Set<string>();

  constructor(cluster: TestCluster, traces: boolean) {
    this.cluster = cluster;
    this.#traces = traces;
  }

  godwit(line: string, ...rest: string[]): Promise<string> {
    return this.cluster.must(...line.split(" "), ...rest);
  }

  /** Runs a script in a folder of the disk that the hosts use. */
  async shell(script: string, ...words: string[]): Promise<void> {
    const argv = ["-ec", `cd "$0"; ${script}`, this.cluster.dev.dataDir, ...words];
    await mustRun("sh", argv, { timeoutMs: 300_000 });
  }

  /** Brings an image to n2, because no baseline copies one. */
  async use(image: string): Promise<void> {
    if (this.#images.has(image)) return;
    this.#images.add(image);
    await this.cluster.importImages(image);
    await this.godwit(`run --node n2 --stop-signal KILL db ${image} -- sleep 999`);
    await this.clear();
  }

  async settle(): Promise<void> {
    await delay(SETTLE_MS);
    await this.shell("sync");
  }

  async move(to = "n2"): Promise<Move> {
    const move = await this.cluster.json<Move>("move", "db", to);
    await this.trace(move);
    return move;
  }

  async trace(move: Move | undefined): Promise<void> {
    if (!this.#traces || move === undefined) return;
    const steps = await this.cluster.json<{ ms: number; name: string }[]>(
      "migrations",
      move.id,
      "--trace",
      "--whole",
    );
    for (const { ms, name } of steps) console.log(`${ms.toFixed(0).padStart(9)} ms  ${name}`);
    const sizes = [move.memoryBytes, move.filesystemBytes, move.sentBytes].map((bytes) =>
      Math.round(bytes / 1e6),
    );
    console.log(`  MB of memory, of files, and on the wire: ${sizes.join(", ")}`);
  }

  async clear(): Promise<void> {
    await this.godwit("rm -f db");
    await this.cluster.cli(["volume", "rm", "--now", "db"]);
  }
}
