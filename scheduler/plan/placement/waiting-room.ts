/**
 * Remembers containers that no node had room for, grouped by what they ask for: if one of a group finds no
 * node, none does. This is the leader's own memory and not part of the log. A new leader tries all of them on
 * all nodes once.
 */

import type { Container } from "../../../proto/gen/godwit/v1/log.ts";
import type { Cluster } from "../../state/cluster.ts";
import { ownZone } from "../../state/zones.ts";
import { priorityOf } from "../../state/placement-index.ts";

/** Minimum time between two updates of the recorded reasons for waiting. */
export const TELL_AGAIN_MS = 5_000;
/** Number of containers per kind whose reason is then updated; the others keep theirs. */
export const TOLD_AGAIN = 16;

export interface Kind {
  readonly key: string;
  readonly priority: number;
  /**
   * Whether a change on one node may open another to the container: through affinity, or through the spread
   * of its service.
   */
  readonly hasAffinity: boolean;
  /** Ids in the order in which the containers are placed, oldest first. */
  readonly waiting: Set<string>;
  /**
   * Containers whose reason for waiting may not be in the log yet, with the reason last sent; empty when none
   * was sent.
   */
  readonly untold: Map<string, string>;
  /** Whether something has changed since the reasons were recorded. */
  stale: boolean;
  toldAtMs: number;
  /** Preemption makes no room for this kind before this time. */
  preemptAtMs: number;
  /** Index of the node at which the search for room by preemption continues. */
  preemptFrom: number;
}

/**
 * The node that the container was pinned to. Applies to its first placement only; when that node is gone, any
 * node will do.
 */
export const pinOf = ({ allocation, releasedEpoch, spec }: Container): string | undefined =>
  allocation === undefined && releasedEpoch === 0 && spec?.node ? spec.node : undefined;

const keyOf = (cluster: Cluster, container: Container, withLabels: boolean): string => {
  const { spec } = container;
  return JSON.stringify([
    spec?.limits,
    pinOf(container),
    spec?.constraints,
    spec?.affinity,
    spec?.antiAffinity,
    spec?.ports,
    withLabels ? spec?.labels : undefined,
    spec?.affinity.length === 0 ? undefined : spec?.labels,
    spec?.imageDigest,
    spec?.priority,
    spec?.sandbox,
    spec?.networking === undefined,
    container.addresses?.lan?.external,
    container.addresses?.links.some(({ address6 }) => address6 !== ""),
    // Its volumes decide where a container can go.
    spec?.volumes[0] === undefined ? undefined : container.id,
    ownZone(cluster, container),
    // The service may have rules about where its containers run.
    container.service,
  ]);
};

export class WaitingRoom {
  readonly #kinds = new Map<string, Kind>();
  readonly #kindOf = new Map<string, Kind>();
  /**
   * The node planned for each container in the last round, by container id. If a container was not placed
   * there after all, others can have that room.
   */
  readonly planned = new Map<string, string>();
  /** Containers that can only continue from a checkpoint, and that none of its keepers can take now. */
  readonly resumable = new Set<string>();
  /** Containers that are held back (see held-back.ts), and until when. */
  readonly held = new Map<string, number>();
  /** Whether all waiting containers are to be tried again. */
  #isNew = true;
  /** Whether labels distinguish kinds, because some container must not run beside a certain label. */
  #withLabels = false;

  /**
   * Returns the containers to place that are not known to wait yet, and the nodes that have changed since the
   * last call. Clears the cluster's news.
   */
  takeNews(cluster: Cluster): { fresh: string[]; freed: ReadonlySet<string>; gained: ReadonlySet<string> } {
    const { index, news } = cluster;
    if (index.placement.repelling.size > 0 !== this.#withLabels) {
      this.#withLabels = !this.#withLabels;
      this.#isNew = true;
    }
    const freed = new Set(news.freed);
    const gained = new Set(news.gained);
    const seeking = new Set(this.#isNew ? index.unplaced : news.seeking);
    this.#isNew = false;
    for (const [id, node] of this.planned)
      if (index.unplaced.has(id)) {
        seeking.add(id);
        freed.add(node);
      }
    this.planned.clear();
    news.freed.clear();
    news.gained.clear();
    news.seeking.clear();
    // A container that seeks a node again may now ask for something else, and thus belong to another kind.
    for (const id of seeking) this.forget(id);
    return { fresh: [...seeking], freed, gained };
  }

  get kinds(): Iterable<Kind> {
    return this.#kinds.values();
  }

  /** The kind that the container would wait with; undefined when none of that kind waits. */
  waitingLike(cluster: Cluster, container: Container): Kind | undefined {
    return this.#kinds.size === 0 ? undefined : this.#kinds.get(keyOf(cluster, container, this.#withLabels));
  }

  wait(cluster: Cluster, container: Container): Kind {
    const key = keyOf(cluster, container, this.#withLabels);
    let kind = this.#kinds.get(key);
    if (kind === undefined) {
      kind = {
        key,
        priority: priorityOf(container),
        hasAffinity: (container.spec?.affinity.length ?? 0) > 0 || container.service !== "",
        waiting: new Set(),
        untold: new Map(),
        stale: false,
        toldAtMs: -Infinity,
        preemptAtMs: -Infinity,
        preemptFrom: 0,
      };
      this.#kinds.set(key, kind);
    }
    kind.waiting.add(container.id);
    kind.untold.set(container.id, "");
    this.#kindOf.set(container.id, kind);
    return kind;
  }

  forget(id: string): void {
    this.resumable.delete(id);
    this.held.delete(id);
    const kind = this.#kindOf.get(id);
    if (kind === undefined) return;
    this.#kindOf.delete(id);
    kind.waiting.delete(id);
    kind.untold.delete(id);
    if (kind.waiting.size === 0) this.#kinds.delete(kind.key);
  }
}
