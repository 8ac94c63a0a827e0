/** Limits the number of concurrent moves between two nodes and into one node. Does no I/O. */

import type { Cluster } from "../state/cluster.ts";

/** Concurrent moves into one node, from any source: each one copies memory in and restores there. */
export const MOVES_PER_TARGET = 4;
/** Concurrent moves between any two nodes, unless a drain sets another limit: they share one link. */
export const MOVES_PER_LINK = 2;

/** Counts all running moves, whoever started them, and those planned in this round. */
export class MoveLimits {
  readonly #toTarget = new Map<string, number>();
  readonly #onLink = new Map<string, number>();

  constructor({ index, state }: Cluster) {
    for (const id of index.moving) {
      const migration = state.migrations[id];
      if (migration !== undefined) this.add(migration.from, migration.to);
    }
  }

  allows(from: string, to: string, perLink: number): boolean {
    return (
      (this.#toTarget.get(to) ?? 0) < MOVES_PER_TARGET &&
      (this.#onLink.get(linkOf(from, to)) ?? 0) < (perLink || MOVES_PER_LINK)
    );
  }

  add(from: string, to: string): void {
    this.#toTarget.set(to, (this.#toTarget.get(to) ?? 0) + 1);
    const link = linkOf(from, to);
    this.#onLink.set(link, (this.#onLink.get(link) ?? 0) + 1);
  }
}

const linkOf = (from: string, to: string): string => `${from} ${to}`;
