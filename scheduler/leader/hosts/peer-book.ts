/**
 * Keeps what every node is told of all others, its peers. In a large cluster this is most of a Desired, so it
 * is encoded once for all nodes.
 */

import { Desired, type Peer } from "../../../proto/gen/godwit/v1/agent.ts";
import { knownPeer, peersOf } from "../../plan/desired.ts";
import type { Cluster } from "../../state/cluster.ts";

/** Orders without any content. */
export const NO_ORDERS = Desired.fromPartial({});
/**
 * The full list is encoded again when the changes since then take up this many bytes more than the list
 * itself.
 */
const MIN_KEPT_BYTES = 65_536;

const encode = (peers: Peer[]): Uint8Array => Desired.encode({ ...NO_ORDERS, peers }).finish();

/** Encoded peers: fields of a Desired. */
export interface PeersTold {
  readonly bytes: Uint8Array;
  /** True when these are all peers, false when they are changes. */
  readonly all: boolean;
}

export class PeerBook {
  /** The full list, followed by all changes since. Read in order, they give the present list. */
  #bytes: Uint8Array = new Uint8Array();
  #firstBytes = 0;
  /** Revision that first contained each change, and the offset at which the change begins. */
  #changes: { readonly revision: number; readonly from: number }[] = [];
  #floor = 0;
  #version = -1;
  /** Revision of the newest change. */
  #revision = 0;

  get revision(): number {
    return this.#revision;
  }
  isBehind({ peers }: Cluster): boolean {
    return peers.version !== this.#version;
  }

  /** @param revision higher than any that a node was told before */
  update(cluster: Cluster, revision: number): void {
    const { peers } = cluster;
    if (this.#version === -1 || this.#bytes.length > 2 * this.#firstBytes + MIN_KEPT_BYTES) {
      this.#bytes = encode(peersOf(cluster));
      this.#firstBytes = this.#bytes.length;
      this.#changes = [];
      this.#floor = revision;
    } else {
      const changed = [...peers.changed].map((node) => knownPeer(cluster, node));
      this.#changes.push({ revision, from: this.#bytes.length });
      this.#bytes = Buffer.concat([this.#bytes, encode(changed)]);
    }
    peers.changed.clear();
    this.#version = peers.version;
    this.#revision = revision;
  }

  all(): PeersTold {
    return { bytes: this.#bytes, all: true };
  }
  /** Returns what has changed for a node that knows all peers as of revision `base`; undefined when nothing has. */
  since(base: number): PeersTold | undefined {
    if (base >= this.#revision) return undefined;
    if (base < this.#floor) return this.all();
    const first = this.#changes.find(({ revision }) => revision > base);
    return first === undefined ? undefined : { bytes: this.#bytes.subarray(first.from), all: false };
  }
}
