/** Assembles the orders of a node from full messages and from differences. Pure. */

import type {
  Desired,
  DesiredAllocation,
  NetworkSettings,
  Peer,
  ReportReply,
} from "../gen/godwit/v1/agent.ts";
import type { KeptCheckpoint } from "../gen/godwit/v1/checkpoint.ts";
import type { VolumeOrders } from "../gen/godwit/v1/volume.ts";
import { isId } from "./ids.ts";

const MAX_PARTS = 4_096;

/**
 * Result of taking in a message. "older": these orders or newer ones are already known. "gap": the message
 * builds on unknown orders and must not be followed. "part": other parts are still missing. "taken": the
 * orders of these containers have changed or ended.
 */
export type Taken =
  | { readonly kind: "older" | "gap" | "part" }
  | { readonly kind: "taken"; readonly changed: readonly string[]; readonly gone: readonly string[] };

export class Orders {
  readonly allocations = new Map<string, DesiredAllocation>();
  readonly keptCheckpoints = new Map<string, KeptCheckpoint>();
  /** Keyed by node. */
  readonly #peers = new Map<string, Peer>();
  network: NetworkSettings | undefined;
  /** Undefined means that the leader has said nothing about volumes. */
  volumes: VolumeOrders | undefined;
  #leaderEpoch = 0;
  #revision = 0;
  /** Parts received so far of orders that come in several messages. */
  #parts: (Desired | undefined)[] = [];
  /** Revision of the last published orders that were found to be missing. */
  #missed = 0;

  get leaderEpoch(): number {
    return this.#leaderEpoch;
  }
  get revision(): number {
    return this.#revision;
  }
  get peers(): Peer[] {
    return [...this.#peers.values()];
  }

  /**
   * Returns true, once for each revision, if the answer to a report shows that published orders did not
   * arrive. They were published before the answer, so they are lost, and the agent must report again to
   * receive them. Only orders that are too large for an answer are published after it.
   */
  hasMissed({ desired, desiredRevision }: Pick<ReportReply, "desired" | "desiredRevision">): boolean {
    if (desired !== undefined || desiredRevision <= this.#revision || desiredRevision === this.#missed)
      return false;
    this.#missed = desiredRevision;
    return true;
  }

  take(message: Desired): Taken {
    const { base, leaderEpoch, revision } = message;
    const newer =
      leaderEpoch > this.#leaderEpoch || (leaderEpoch === this.#leaderEpoch && revision > this.#revision);
    if (!newer) return { kind: "older" };
    // The message contains all changes since its base, so it can be applied to any later state.
    if (base !== 0 && (leaderEpoch !== this.#leaderEpoch || base > this.#revision)) return { kind: "gap" };
    const desired = message.parts > 1 ? this.#whole(message) : message;
    if (desired === undefined) return { kind: "part" };
    this.#parts = [];
    this.#leaderEpoch = leaderEpoch;
    this.#revision = revision;
    this.#takeRest(desired);
    return this.#takeAllocations(desired);
  }

  /** Returns undefined until all parts of the same message have arrived. */
  #whole(message: Desired): Desired | undefined {
    const { base, leaderEpoch, part, parts, revision } = message;
    if (parts > MAX_PARTS || part >= parts) return undefined;
    const [known] = this.#parts.filter((one) => one !== undefined);
    const isOther =
      known?.revision !== revision ||
      known.leaderEpoch !== leaderEpoch ||
      known.base !== base ||
      known.parts !== parts;
    if (isOther) {
      const isLate =
        known !== undefined &&
        (known.leaderEpoch > leaderEpoch || (known.leaderEpoch === leaderEpoch && known.revision > revision));
      if (isLate) return undefined;
      this.#parts = Array.from({ length: parts }, () => undefined);
    }
    this.#parts[part] = message;
    const all = this.#parts.filter((one) => one !== undefined);
    if (all.length < parts) return undefined;
    return {
      ...message,
      allocations: all.flatMap((one) => one.allocations),
      removedAllocations: all.flatMap((one) => one.removedAllocations),
      keptCheckpoints: all.flatMap((one) => one.keptCheckpoints),
      removedCheckpoints: all.flatMap((one) => one.removedCheckpoints),
      peers: all.flatMap((one) => one.peers),
      network: all.find((one) => one.network !== undefined)?.network,
      volumes: all.find((one) => one.volumes !== undefined)?.volumes,
    };
  }

  #takeRest(desired: Desired): void {
    const isFull = desired.base === 0;
    if (isFull || desired.allPeers) this.#peers.clear();
    for (const peer of desired.peers)
      if (peer.underlayAddress === "") this.#peers.delete(peer.node);
      else this.#peers.set(peer.node, peer);
    if (isFull || desired.network !== undefined) this.network = desired.network;
    if (isFull || desired.volumes !== undefined) this.volumes = desired.volumes;
    if (isFull) this.keptCheckpoints.clear();
    for (const id of desired.removedCheckpoints) this.keptCheckpoints.delete(id);
    for (const one of desired.keptCheckpoints) if (isId(one.id)) this.keptCheckpoints.set(one.id, one);
  }

  #takeAllocations(desired: Desired): Taken {
    const named = desired.allocations.filter(({ containerId }) => isId(containerId));
    const changed = named.map(({ containerId }) => containerId);
    const isNamed = new Set(changed);
    const gone = (desired.base === 0 ? [...this.allocations.keys()] : desired.removedAllocations).filter(
      (id) => !isNamed.has(id),
    );
    for (const id of gone) this.allocations.delete(id);
    for (const one of named) this.allocations.set(one.containerId, one);
    return { kind: "taken", changed, gone };
  }
}

/** These words are in the message of a container that has started without all that its checkpoint had. */
export const NOT_RESTORED = "could not be restored";
