/** The things that happen to a cluster in `npm run bench -- balance`. Its hosts are small, so that two cores carry them all. */

import { REDIS_COMMAND } from "../../e2e/cluster.ts";
import type { Work } from "./clients.ts";
import type { Stage } from "./stage.ts";

const MIB = 2 ** 20;
export const CAPACITY = { cpuMillis: 300, memoryBytes: 512 * MIB, agentSettings: { enforceCapacity: true } };
/** A server with this many requests uses about a tenth of its host. */
const PER_SECOND = 7;
const SWING_SECONDS = 15;
/** The growing container gains 5 MiB a second for this long, which its own limit allows. */
const GROWTH_SECONDS = 36;

export interface Scenario {
  readonly what: string;
  readonly hosts: number;
  readonly diskBytesPerSecond?: number;
  /** The scenario goes on for this long even if clients have nothing to complain of. */
  readonly leastSeconds: number;
  /** Without balancing, nothing changes any more after this time. */
  readonly clearSeconds: number;
  /** The scenario is given up after this time. */
  readonly mostSeconds: number;
  /** Whether the balancer is switched on only when the trouble begins. */
  readonly startsBlind?: boolean;
  /** Starts the containers and their quiet load. */
  prepare(stage: Stage): Promise<void>;
  /** Is called once for each second, from 0 on. */
  at(second: number, stage: Stage): Promise<void>;
}

/** Three servers on n1, where the trouble begins, and two on each of the other hosts, which it must not spread to. */
const SERVERS = { a: "n1", b: "n1", c: "n1", d: "n2", e: "n2", f: "n3", g: "n3" };
const CROWDED = { a: "n1", b: "n1", c: "n1", d: "n1" };
const SIX = { ...CROWDED, e: "n1", f: "n1" };

async function sendAll({ clients }: Stage, servers: object, work: Work, perSecond: number): Promise<void> {
  for (const name of Object.keys(servers)) await clients.send(name, work, perSecond);
}

/** A batch client always has its next request ready. */
const setBusy = ({ clients }: Stage, name: string, isBusy: boolean): Promise<void> =>
  clients.send(name, "batch", isBusy ? 1_000 : 0);

const LASTING = { hosts: 3, leastSeconds: 0, clearSeconds: 10, mostSeconds: 80 };

export const SCENARIOS: Readonly<Record<string, Scenario>> = {
  cpu: {
    ...LASTING,
    what: "a neighbour turns busy",
    async prepare(stage) {
      await stage.start({ ...SERVERS, neighbour: "n1" });
      await sendAll(stage, SERVERS, "compute", PER_SECOND);
    },
    async at(second, stage) {
      if (second === 0) await setBusy(stage, "neighbour", true);
    },
  },
  memory: {
    ...LASTING,
    what: "memory grows",
    leastSeconds: GROWTH_SECONDS + 2,
    clearSeconds: GROWTH_SECONDS + 2,
    async prepare(stage) {
      await stage.start({ large: "n1" });
      await stage.clients.fill("large", 210);
      await stage.start({ ...SERVERS, growing: "n1" });
      await sendAll(stage, { ...SERVERS, large: "n1" }, "compute", PER_SECOND);
    },
    async at(second, { clients }) {
      if (second === 0 || second === GROWTH_SECONDS)
        await clients.send("growing", "grow", second === 0 ? 20 : 0);
    },
  },
  disk: {
    ...LASTING,
    what: "a disk is saturated",
    diskBytesPerSecond: 20 * MIB,
    async prepare(stage) {
      await stage.start(SERVERS, [...REDIS_COMMAND, "--appendonly", "yes", "--appendfsync", "always"]);
      await sendAll(stage, SERVERS, "commit", PER_SECOND);
    },
    async at(second, stage) {
      const write =
        "while :; do dd if=/dev/zero of=/file bs=1M count=16 oflag=direct conv=notrunc status=none; done";
      if (second === 0) await stage.start({ neighbour: "n1" }, ["sh", "-c", write]);
    },
  },
  join: {
    ...LASTING,
    what: "a new host joins a full one",
    hosts: 2,
    // The second host is cordoned until it joins. The balancer must not have seen it before, or it would act sooner.
    startsBlind: true,
    async prepare(stage) {
      await stage.cluster.must("node", "cordon", "n2");
      await stage.start(CROWDED);
      await sendAll(stage, CROWDED, "compute", 11);
    },
    async at(second, stage) {
      if (second !== 0) return;
      await sendAll(stage, CROWDED, "compute", 22);
      await stage.cluster.must("node", "uncordon", "n2");
    },
  },
  full: {
    ...LASTING,
    what: "six busy containers start on one of three hosts",
    leastSeconds: 180,
    mostSeconds: 180,
    prepare: (stage) => stage.start(SIX).then(() => sendAll(stage, SIX, "compute", PER_SECOND)),
    async at(second, stage) {
      if (second === 0) for (const name of Object.keys(SIX)) await setBusy(stage, name, true);
    },
  },
  swing: {
    hosts: 3,
    what: `each host is busy in turn for ${SWING_SECONDS} s`,
    leastSeconds: 4 * SWING_SECONDS,
    clearSeconds: SWING_SECONDS,
    mostSeconds: 4 * SWING_SECONDS,
    async prepare(stage) {
      await stage.start({ ...SERVERS, "neighbour-1": "n1", "neighbour-2": "n2", "neighbour-3": "n3" });
      await sendAll(stage, SERVERS, "compute", PER_SECOND);
    },
    async at(second, stage) {
      if (second % SWING_SECONDS !== 0) return;
      for (const turn of [0, 1, 2])
        await setBusy(stage, `neighbour-${turn + 1}`, (second / SWING_SECONDS) % 3 === turn);
    },
  },
};
