/** Counts the TCP connections for which this host does containers' NAT. They break when the host is switched off. */

import { messageOf } from "../../../shared/error.ts";
import { dotted } from "../../../shared/net/ipv4.ts";
import type { TranslatedConnections } from "../../../proto/gen/godwit/v1/network.ts";
import {
  type Flow,
  flowsOf,
  hasOtherDestination,
  hasOtherSource,
  TCP_ESTABLISHED,
} from "../../native/conntrack.ts";
import type { Directory } from "../../../proto/contract/directory-reader.ts";

const EXAMPLES = 3;
/** Containers decide how many flows there are, so only this many are looked at. */
const MAX_FLOWS = 20_000;
const LOOK_EVERY_MS = 2_000;
/** After a slow count, the next one waits this many times as long as it took. */
const PAUSE_FACTOR = 100;

/** Describes a connection of a container that this host translates; undefined for any other flow. */
function describe(flow: Flow, { byAddress }: Directory): string | undefined {
  if (flow.tcpState !== TCP_ESTABLISHED) return undefined;
  const { original, reply } = flow;
  const [client, server] = [original.from, reply.from].map((address) => byAddress.get(dotted(address))?.name);
  if (hasOtherDestination(flow))
    return server && `${client ?? dotted(original.from)} to port ${original.toPort} (${server})`;
  return hasOtherSource(flow)
    ? client && `${client} to ${dotted(original.to)}:${original.toPort}`
    : undefined;
}

export class TranslationCounter {
  /** Why the last count has failed. Empty when it has not. */
  fault = "";
  #last: TranslatedConnections | undefined;
  #nextAtMs = 0;

  /** Returns undefined when there are none. */
  count(directory: Directory, isHurried = false): TranslatedConnections | undefined {
    if (directory.containers.size === 0) return undefined;
    const beganMs = performance.now();
    if (isHurried || beganMs < this.#nextAtMs) return this.#last;
    try {
      const all = [...flowsOf().take(MAX_FLOWS)].flatMap((flow) => describe(flow, directory) ?? []);
      const examples = [...new Set(all)].sort().slice(0, EXAMPLES);
      this.#last = all.length === 0 ? undefined : { count: all.length, examples };
      this.fault = "";
    } catch (error) {
      // The rest of the report must go out all the same.
      this.fault = `a drain cannot see the connections that go through it: ${messageOf(error)}`;
    }
    this.#nextAtMs =
      beganMs + Math.max(LOOK_EVERY_MS, PAUSE_FACTOR * Math.min(100, performance.now() - beganMs));
    return this.#last;
  }
}
