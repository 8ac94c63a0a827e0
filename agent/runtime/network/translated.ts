/** Counts the TCP connections for which this host does containers' NAT. They break when the host is switched off. */

import { readFileSync } from "node:fs";

import { messageOf } from "../../../shared/error.ts";
import { dotted } from "../../../shared/net/ipv4.ts";
import type { TranslatedConnections } from "../../../proto/gen/godwit/v1/network.ts";
import {
  type Flow,
  FlowState,
  flowsOf,
  hasOtherDestination,
  hasOtherSource,
  isLive,
} from "../../native/conntrack.ts";
import type { Directory } from "../../../proto/contract/directory-reader.ts";

const EXAMPLES = 3;
/** Containers decide how many flows there are, so only this many live ones are looked at. */
const MAX_FLOWS = 20_000;
const LOOK_EVERY_MS = 2_000;
/** After a slow count, the next one waits this many times as long as it took. */
const PAUSE_FACTOR = 100;

/**
 * In these states one end waits for an acknowledgement, and repeats its segment. So a flow that is silent for long is
 * dead, although conntrack keeps it for minutes. Each has the name of its timeout.
 */
const RESTLESS = [
  [FlowState.synSent, "syn_sent"],
  [FlowState.synReceived, "syn_recv"],
  [FlowState.finWait, "fin_wait"],
  [FlowState.lastAck, "last_ack"],
] as const;
const DEAD_AFTER_SECONDS = 10;

/** Returns a test of flows. Each packet restarts a flow's timeout, so the rest of it tells how long the flow is silent. */
function canCarryBytes(): (flow: Flow) => boolean {
  const timeouts = new Map<number, number>();
  return ({ tcpState, timeoutSeconds }) => {
    const [, name] = RESTLESS.find(([state]) => state === tcpState) ?? [];
    if (name === undefined) return true;
    const fullSeconds = timeouts.getOrInsertComputed(tcpState, () =>
      Number(readFileSync(`/proc/sys/net/netfilter/nf_conntrack_tcp_timeout_${name}`, "utf8")),
    );
    return fullSeconds - timeoutSeconds <= DEAD_AFTER_SECONDS;
  };
}

/** Describes a connection of a container that this host translates; undefined for any other flow. */
function describe(flow: Flow, { byAddress }: Pick<Directory, "byAddress">): string | undefined {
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
  #examples: string[] = [];
  /** When each connection has begun at the earliest, which is the last count that did not find it. */
  #sinceMs = new Map<string, number>();
  #oldestSinceMs = 0;
  #countedAtMs: number | undefined;
  #nextAtMs = 0;

  /** Returns undefined when there are none. */
  count(directory: Directory, isHurried = false): TranslatedConnections | undefined {
    if (directory.containers.size === 0) return undefined;
    const nowMs = performance.now();
    if (!isHurried && nowMs >= this.#nextAtMs) {
      try {
        this.#look(directory, nowMs);
        this.fault = "";
      } catch (error) {
        // The rest of the report must go out all the same.
        this.fault = `a drain cannot see the connections that go through it: ${messageOf(error)}`;
      }
      this.#nextAtMs =
        nowMs + Math.max(LOOK_EVERY_MS, PAUSE_FACTOR * Math.min(100, performance.now() - nowMs));
    }
    if (this.#sinceMs.size === 0) return undefined;
    const oldestMs = Number.isFinite(this.#oldestSinceMs)
      ? Math.ceil(nowMs - this.#oldestSinceMs)
      : undefined;
    return { count: this.#sinceMs.size, examples: this.#examples, oldestMs };
  }

  #look(directory: Directory, nowMs: number): void {
    const [sinceMs, described] = [new Map<string, number>(), new Set<string>()];
    for (const flow of flowsOf(undefined, isLive).take(MAX_FLOWS).filter(canCarryBytes())) {
      const words = describe(flow, directory);
      if (words === undefined) continue;
      described.add(words);
      const key = Object.values(flow.original).join();
      sinceMs.set(key, this.#sinceMs.get(key) ?? this.#countedAtMs ?? -Infinity);
    }
    [this.#sinceMs, this.#countedAtMs] = [sinceMs, nowMs];
    this.#oldestSinceMs = sinceMs.values().reduce((a, b) => Math.min(a, b), nowMs);
    this.#examples = [...described].sort().slice(0, EXAMPLES);
  }
}
