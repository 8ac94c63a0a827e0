/** Keeps the orders (Desired) of every node that has reported, and sends each node what it does not know yet. */

import { hash } from "node:crypto";

import { ChangeBook, changedSince, settleAll } from "../../../proto/contract/change-book.ts";
import { encoded, type EncodedPart } from "../../../proto/encoded.ts";
import { desiredSubject } from "../../../proto/contract/subjects.ts";
import { Desired, DesiredAllocation, NetworkSettings } from "../../../proto/gen/godwit/v1/agent.ts";
import { KeptCheckpoint } from "../../../proto/gen/godwit/v1/checkpoint.ts";
import { VolumeOrders } from "../../../proto/gen/godwit/v1/volume.ts";
import type { Link } from "../../log/link.ts";
import { containersOf, desiredAllocation, keptCheckpoint, networkOf } from "../../plan/desired.ts";
import type { ObservedCluster } from "../../plan/observed-cluster.ts";
import { volumeOrdersOf } from "../../plan/volume-orders.ts";
import type { Cluster } from "../../state/cluster.ts";
import { NO_ORDERS, PeerBook } from "./peer-book.ts";

/** Orders of one node, and how much of them has reached it. */
interface Orders {
  revision: number;
  /** Revision of the last message sent to the node, which the node has unless the message was lost. */
  sent: number;
  /** The node's index, from which its network settings follow; -1 while it has not been told them. */
  index: number;
  /**
   * Revision of the orders that the node had in full with the answer to its last report. Later orders were
   * published separately and may still be on their way.
   */
  answered: number;
  readonly books: {
    readonly allocations: ChangeBook;
    readonly checkpoints: ChangeBook;
    /** The network settings and the list of volumes, each of which is sent whole. */
    readonly own: ChangeBook;
  };
}

type Keys = Readonly<Record<keyof Orders["books"], readonly string[]>>;

interface Recipient {
  readonly cluster: Cluster;
  readonly observed: ObservedCluster;
  readonly node: string;
  readonly orders: Orders;
}

/** Epoch and revision of the orders that an agent says it knows. */
export interface Known {
  readonly leaderEpoch: number;
  readonly revision: number;
}

/**
 * Number of revisions per log entry. A node's orders can also change because of a report, without a new log
 * entry.
 */
const REVISIONS_PER_ENTRY = 65_536;
/** Space for the other fields of the answer to a report, and for the head of each part. */
const ENVELOPE_BYTES = 1_024;
/** Largest size of the field tag and length before each piece. */
const TAG_BYTES = 8;
/**
 * In a cluster of up to this many nodes, all hear of changed peers at once. In a larger one, they hear of them
 * with the answers to their next reports.
 */
const SMALL_CLUSTER = 128;
const NETWORK = "network";
const VOLUMES = "volumes";
/** Tags of Desired's fields: field number and wire type. */
const ALLOCATION_TAG = (3 << 3) | 2;
const NETWORK_TAG = (5 << 3) | 2;
const VOLUMES_TAG = (360 << 3) | 2;
const CHECKPOINT_TAG = (150 << 3) | 2;

/** Makes a short fingerprint of 72 bits, because one is kept for each allocation of the cluster. */
const printOf = (bytes: Uint8Array): string => hash("sha256", bytes, "base64url").slice(0, 12);

export class DesiredSender {
  /** Size in bytes of orders that cannot be sent because a single piece does not fit a NATS message, by node. */
  readonly oversized = new Map<string, number>();
  readonly #link: Pick<Link, "publish" | "maxPayloadBytes">;
  readonly #epoch: number;
  readonly #orders = new Map<string, Orders>();
  #peers = new PeerBook();
  #revision = 0;
  #index: Cluster["index"] | undefined;
  /** Allocations encoded when a node's orders changed last, kept because they are about to be sent. */
  #encoded:
    | {
        readonly orders: Orders;
        readonly revision: number;
        readonly byContainer: ReadonlyMap<string, Uint8Array>;
      }
    | undefined;
  /** Called with the containers whose orders may have changed. */
  readonly #onTouched: (node: string, containers: Iterable<string>) => void;

  constructor(
    link: Pick<Link, "publish" | "maxPayloadBytes">,
    epoch: number,
    onTouched: (node: string, containers: Iterable<string>) => void = () => undefined,
  ) {
    this.#link = link;
    this.#epoch = epoch;
    this.#onTouched = onTouched;
  }

  revisionOf(node: string): number | undefined {
    return this.#orders.get(node)?.revision;
  }
  /** Returns true when the node's orders may have changed since they were last computed. */
  isBehind(cluster: Cluster, node: string): boolean {
    const orders = this.#orders.get(node);
    return (
      orders === undefined ||
      cluster.touched.has(node) ||
      this.#peers.isBehind(cluster) ||
      this.#peers.revision > orders.revision ||
      cluster.index !== this.#index
    );
  }
  /** Returns the nodes that are to be told of changed peers before they report. */
  hurried(cluster: Cluster): string[] {
    if (this.#orders.size > SMALL_CLUSTER) return [];
    const isBehind = this.#peers.isBehind(cluster);
    return [...this.#orders].flatMap(([node, { revision }]) =>
      isBehind || revision < this.#peers.revision ? node : [],
    );
  }
  forget(node: string): void {
    this.#orders.delete(node);
    this.oversized.delete(node);
  }

  /** Computes the node's orders again where they may have changed. Returns true when they have. */
  refresh(cluster: Cluster, observed: ObservedCluster, node: string): boolean {
    // The whole state was replaced without a mark on what changed, so everything is computed again.
    if (this.#index !== cluster.index) {
      this.#orders.clear();
      this.#peers = new PeerBook();
      this.#index = cluster.index;
    }
    const touched = cluster.touched.get(node);
    cluster.touched.delete(node);
    if (touched !== undefined) this.#onTouched(node, touched.containers);
    const member = cluster.state.nodes[node];
    if (member === undefined) {
      this.oversized.delete(node);
      return this.#orders.delete(node);
    }
    // The revision rises within an epoch. No later leader gives the same number to other
    // content, because its log is longer.
    const at = Math.max(this.#revision + 1, cluster.state.lastSequence * REVISIONS_PER_ENTRY);
    if (this.#peers.isBehind(cluster)) {
      this.#peers.update(cluster, at);
      this.#revision = at;
    }
    const before = this.#orders.get(node);
    const orders = before ?? begin(at);
    const containers = before === undefined ? containersOf(cluster, node) : (touched?.containers ?? []);
    const checkpoints =
      before === undefined ? (cluster.index.keeping.get(node) ?? []) : (touched?.checkpoints ?? []);
    const fresh = new Map<string, Uint8Array>();
    let isChanged = before === undefined || this.#peers.revision > orders.revision;
    for (const id of containers) {
      const one = desiredAllocation(cluster, observed, node, id);
      const bytes = one === undefined ? undefined : encoded(DesiredAllocation, one);
      if (bytes !== undefined) fresh.set(id, bytes);
      if (note(orders.books.allocations, id, bytes, at)) isChanged = true;
    }
    for (const id of checkpoints) {
      const one = keptCheckpoint(cluster, node, id);
      const bytes = one === undefined ? undefined : encoded(KeptCheckpoint, one);
      if (note(orders.books.checkpoints, id, bytes, at)) isChanged = true;
    }
    const volumes =
      before === undefined || touched?.volumes === true ? volumeOrdersOf(cluster, node) : undefined;
    if (volumes !== undefined && note(orders.books.own, VOLUMES, encoded(VolumeOrders, volumes), at))
      isChanged = true;
    if (orders.index !== member.index) {
      orders.index = member.index;
      note(orders.books.own, NETWORK, encoded(NetworkSettings, networkOf(member.index)), at);
      isChanged = true;
    }
    if (!isChanged) return false;
    this.#revision = orders.revision = at;
    this.#orders.set(node, orders);
    this.#encoded = { orders, revision: at, byContainer: fresh };
    return true;
  }

  /** Sends the node what has changed since the last message. */
  publish(cluster: Cluster, observed: ObservedCluster, node: string): void {
    const orders = this.#orders.get(node);
    if (orders === undefined || orders.sent === orders.revision) return;
    const messages = this.#messages({ cluster, observed, node, orders }, orders.sent);
    orders.sent = orders.revision;
    for (const message of messages) this.#link.publish(desiredSubject(node), message);
  }

  /**
   * Returns the messages with what the node lacks. A single one fits into the answer to its report; several do
   * not, and have to be published.
   */
  missing(cluster: Cluster, observed: ObservedCluster, node: string, known: Known): readonly Uint8Array[] {
    const orders = this.#orders.get(node);
    if (orders === undefined) return [];
    const base = known.leaderEpoch === this.#epoch && known.revision <= orders.revision ? known.revision : 0;
    if (base > 0) settleAll(orders.books, base);
    // Messages published earlier reach the node before this answer, so they are not repeated. If one was
    // lost, the next report still shows the gap.
    const from = base > 0 && base >= orders.answered ? Math.max(base, orders.sent) : base;
    const messages =
      from === orders.revision ? [] : this.#messages({ cluster, observed, node, orders }, from);
    orders.sent = orders.revision;
    // Several messages do not fit into the answer and are published after it.
    if (messages.length <= 1) orders.answered = orders.revision;
    return messages;
  }
  send(node: string, messages: readonly Uint8Array[]): void {
    for (const message of messages) this.#link.publish(desiredSubject(node), message);
  }

  #messages(of: Recipient, wanted: number): Uint8Array[] {
    const changed = wanted > 0 ? changedSince(of.orders.books, wanted) : undefined;
    const base = changed === undefined ? 0 : wanted;
    const peers = base === 0 ? this.#peers.all() : this.#peers.since(base);
    const pieces = this.#pieces(of, changed ?? allKeys(of.orders));
    if (peers !== undefined && peers.bytes.length > 0) pieces.push({ bytes: peers.bytes });
    const { revision } = of.orders;
    const head = { ...NO_ORDERS, leaderEpoch: this.#epoch, revision, base, allPeers: peers?.all === true };
    const parts = this.#pack(of.node, pieces);
    return parts.map((part, at) =>
      // Encoded messages can be joined: they decode as one message with the fields of all.
      encoded(Desired, parts.length === 1 ? head : { ...head, parts: parts.length, part: at }, part),
    );
  }

  /** Encodes the present values of these fields of a Desired. */
  #pieces({ cluster, node, orders, observed }: Recipient, keys: Keys): EncodedPart[] {
    const fresh = this.#encoded?.orders === orders ? this.#encoded : undefined;
    const pieces: EncodedPart[] = [];
    const removed = { removedAllocations: [] as string[], removedCheckpoints: [] as string[] };
    for (const id of keys.allocations) {
      const known = fresh?.revision === orders.revision ? fresh.byContainer.get(id) : undefined;
      const one = known === undefined ? desiredAllocation(cluster, observed, node, id) : undefined;
      if (known !== undefined) pieces.push({ tag: ALLOCATION_TAG, bytes: known });
      else if (one === undefined) removed.removedAllocations.push(id);
      else pieces.push({ tag: ALLOCATION_TAG, bytes: encoded(DesiredAllocation, one) });
    }
    for (const id of keys.checkpoints) {
      const one = keptCheckpoint(cluster, node, id);
      if (one === undefined) removed.removedCheckpoints.push(id);
      else pieces.push({ tag: CHECKPOINT_TAG, bytes: encoded(KeptCheckpoint, one) });
    }
    const network = networkOf(cluster.state.nodes[node]?.index ?? 0);
    if (keys.own.includes(NETWORK))
      pieces.push({ tag: NETWORK_TAG, bytes: encoded(NetworkSettings, network) });
    const volumes = keys.own.includes(VOLUMES) ? volumeOrdersOf(cluster, node) : undefined;
    if (volumes !== undefined) pieces.push({ tag: VOLUMES_TAG, bytes: encoded(VolumeOrders, volumes) });
    if (removed.removedAllocations.length + removed.removedCheckpoints.length > 0)
      pieces.push({ bytes: encoded(Desired, { ...NO_ORDERS, ...removed }) });
    return pieces;
  }

  /** Packs the pieces into as few messages as possible. Returns none if one piece does not fit any message. */
  #pack(node: string, pieces: readonly EncodedPart[]): EncodedPart[][] {
    const mostBytes = this.#link.maxPayloadBytes - ENVELOPE_BYTES;
    const parts: EncodedPart[][] = [[]];
    let bytes = 0;
    let allBytes = 0;
    let fits = true;
    for (const piece of pieces) {
      const length = piece.bytes.length + TAG_BYTES;
      if (length > mostBytes) fits = false;
      if (bytes > 0 && bytes + length > mostBytes) {
        parts.push([]);
        bytes = 0;
      }
      parts.at(-1)?.push(piece);
      bytes += length;
      allBytes += length;
    }
    if (fits) this.oversized.delete(node);
    else this.oversized.set(node, allBytes);
    return fits ? parts : [];
  }
}

const begin = (revision: number): Orders => ({
  revision: 0,
  sent: 0,
  answered: 0,
  index: -1,
  books: {
    allocations: new ChangeBook(revision),
    checkpoints: new ChangeBook(revision),
    own: new ChangeBook(revision),
  },
});

/** Records the present content under its key. Returns true when it has changed. */
const note = (book: ChangeBook, key: string, bytes: Uint8Array | undefined, at: number): boolean =>
  bytes === undefined ? book.remove(key, at) : book.put(key, printOf(bytes), at);

const allKeys = ({ books: { allocations, checkpoints, own } }: Orders): Keys => ({
  allocations: [...allocations.keys()],
  checkpoints: [...checkpoints.keys()],
  own: [...own.keys()],
});
