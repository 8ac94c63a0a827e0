/** Limits the number of concurrent moves of a drain, between two nodes and into one node. Does no I/O. */

import { MigrationPhase } from "../../proto/gen/godwit/v1/agent.ts";
import { type Migration, MigrationState } from "../../proto/gen/godwit/v1/log.ts";
import { MigrationMode } from "../../proto/gen/godwit/v1/spec.ts";
import type { Cluster } from "../state/cluster.ts";
import { turnMsOf } from "../state/tenant-times.ts";
import type { ObservedMoves } from "./observed-cluster.ts";
import { tenantOf } from "../../proto/contract/tenant.ts";
import { MOVES_PER_LINK } from "../state/leaving.ts";

/** Concurrent moves into one node, from any source: each one copies memory in and restores there. */
export const MOVES_PER_TARGET = 4;
/** Whether only the restore, the switch or the clean-up is left of the move. A post-copy sends until its end. */
const hasSentAll = ({ id, mode, state }: Migration, seen: ObservedMoves): boolean =>
  mode !== MigrationMode.POSTCOPY &&
  (state === MigrationState.SWITCHED || seen.migrations.get(id)?.source?.phase === MigrationPhase.DUMPED);

/** Counts all running moves, whoever started them, and those planned in this round. */
export class MoveLimits {
  readonly #toTarget = new Map<string, number>();
  readonly #onLink = new Map<string, number>();
  readonly #sent = new Set<string>();
  /** Moves of isolated containers that have outlasted their turn. They count only against their own tenant. */
  readonly #slow = new Map<Migration, string>();

  /** @param seen with it, a move that has sent everything makes room for the next one, which is prepared meanwhile */
  constructor({ index, state }: Cluster, seen?: ObservedMoves, nowMs = 0) {
    for (const id of index.moving) {
      const migration = state.migrations[id];
      if (migration === undefined) continue;
      const tenant = tenantOf(state.containers[migration.containerId]?.spec);
      if (
        tenant !== undefined &&
        nowMs - migration.startedAtMs > turnMsOf(state.nodes[migration.from]?.drain)
      )
        this.#slow.set(migration, tenant);
      else if (seen !== undefined && hasSentAll(migration, seen)) {
        this.#sent.add(id);
        count(this.#toTarget, migration.to);
      } else this.add(migration.from, migration.to);
    }
  }

  /** Returns how many more moves may begin. Up to `parallel` moves that have sent everything free their slots early. */
  free(parallel: number, moving: readonly { readonly migrationId: string }[], tenant?: string): number {
    const passed = new Set(this.#slow.entries().flatMap(([{ id }, its]) => (its === tenant ? [] : [id])));
    const counted = moving.filter(({ migrationId }) => !passed.has(migrationId));
    const sent = counted.filter(({ migrationId }) => this.#sent.has(migrationId)).length;
    return parallel - counted.length + Math.min(parallel, sent);
  }

  allows(from: string, to: string, perLink: number, tenant?: string): boolean {
    const own = [...this.#slow].filter(([move, its]) => its === tenant && move.to === to);
    const onLink = own.filter(([move]) => move.from === from);
    return (
      (this.#toTarget.get(to) ?? 0) + own.length < MOVES_PER_TARGET &&
      (this.#onLink.get(linkOf(from, to)) ?? 0) + onLink.length < (perLink || MOVES_PER_LINK)
    );
  }

  add(from: string, to: string): void {
    count(this.#toTarget, to);
    count(this.#onLink, linkOf(from, to));
  }
}

const count = (counts: Map<string, number>, key: string): void =>
  void counts.set(key, (counts.get(key) ?? 0) + 1);
const linkOf = (from: string, to: string): string => `${from} ${to}`;
