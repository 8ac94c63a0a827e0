/**
 * Takes a host away from a cluster that has settled, with a notice or without. What `what-if` has said of a crash must come
 * true, and an orderly end must not be worse: whatever would have come back does, and with all of its writes.
 */

import { STOPPED_FOR_SHUTDOWN } from "../../../proto/contract/leaving.ts";
import type { Fate } from "../../../proto/gen/godwit/v1/failover.ts";
import { RunResult } from "../../../proto/gen/godwit/v1/job.ts";
import { ContainerSpec, RestartPolicy } from "../../../proto/gen/godwit/v1/spec.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";
import type { SimCluster } from "../cluster.ts";
import type { Machine } from "../machine.ts";

const NOTICE_MS = 30_000;
const LOOK_MS = 50;
/** Leases that were begun during the faults have ended after this time. */
const CALM_MS = 35_000;
/** A container may be placed this much later than was said. */
const LATE_MS = 1_000;
/** A simulated move that makes room may take this long. */
const MOVES_MS = 40_000;
/** This container fails over only because it has a replica. Few of the random ones are like that when the faults end. */
const DATABASE = ContainerSpec.fromPartial({
  ...{ name: "ledger", hostname: "ledger", image: "redis", limits: { memoryBytes: 2 ** 24 } },
  restart: RestartPolicy.ALWAYS,
  volumes: [{ name: "ledger", path: "/ledger", sizeBytes: 2 ** 26, copies: 2 }],
});

/** In these seeds the host that is taken away runs `DATABASE`. */
const hasDatabase = (seed: number): boolean => [1, 3].includes(seed % 10);

/** Calls the leader in its own process. Undefined means that there is none, or that it has refused. */
async function askLeader<T>(
  { leader, world }: SimCluster,
  call: (scheduler: Scheduler) => T | Promise<T>,
): Promise<T | undefined> {
  let answer: T | undefined;
  const { process, running } = leader ?? {};
  if (running !== undefined)
    world.after(0, process, () => void Promise.try(call, running).then((given) => (answer = given), String));
  await world.runUntil(world.nowMs + LOOK_MS);
  return answer;
}

/** Returns whether the leader has said that the host may be switched off. Its containers write for as long as they run. */
async function giveNotice(cluster: SimCluster, machine: Machine): Promise<boolean> {
  const { name: node } = machine;
  const forecasts = Object.keys(cluster.referee.state.containers).map((containerId) => ({
    containerId,
    precopyMs: 60_000,
    onePassMs: 60_000,
    coldMs: 60_000,
  }));
  await askLeader(cluster, ({ leaving }) => leaving.announce({ node, inMs: NOTICE_MS, forecasts }));
  for (;;) {
    cluster.storage?.writeOn(machine);
    const status = await askLeader(cluster, ({ leaving }) => leaving.status(node));
    if (status?.state !== "leaving" || status.leftMs === 0)
      return status?.state === "ready" && !status.notices.some((one) => one.includes("last writes"));
  }
}

function checkJobs({ referee: { state }, world }: SimCluster): void {
  for (const { attempts, result } of Object.values(state.jobs).flatMap(({ runs }) => runs)) {
    const container = state.containers[attempts.at(-1)?.containerId ?? ""];
    if (result === RunResult.SUCCEEDED && container?.allocation?.message.startsWith(STOPPED_FOR_SHUTDOWN))
      world.violated(`${container.id} was cut short by a shutdown, and its run counts as succeeded`);
  }
}

function checkFate(cluster: SimCluster, { container: name, from, to, way }: Fate, isExact: boolean): void {
  const { index, state } = cluster.referee.replica.cluster;
  const { allocation, placementFailure } = state.containers[index.idByName.get(name) ?? ""] ?? {};
  const node = allocation?.node;
  if (node === undefined || ["moving", "stopped", "fails"].includes(way)) return;
  cluster.count(`what-if said: ${way}`);
  const isRight =
    way === "waits" ? node === from || !isExact : way === "replica" && isExact ? node === to : node !== from;
  if (!isRight)
    cluster.world.violated(
      `what-if said "${way} ${to}" of ${name} on ${from}, which is on ${node} now (${placementFailure})`,
    );
}

export async function loseHost(cluster: SimCluster, seed: number): Promise<void> {
  const { machines, referee, world } = cluster;
  const random = world.random.fork("last scene");
  if (hasDatabase(seed)) await askLeader(cluster, ({ containers }) => containers.create(DATABASE));
  await world.runUntil(world.nowMs + CALM_MS);
  const { draining, idByName, moving, returning } = referee.replica.cluster.index;
  const inUse = machines.filter(({ isUp, records }) => isUp && records.size > 0);
  const machine =
    inUse.find(({ records }) => records.has(idByName.get(DATABASE.name) ?? "")) ?? random.maybe(inUse);
  if (machine === undefined || !world.hasTrueClocks || draining.size + moving.size + returning.size > 0)
    return;
  const { fates = [], notices = [] } =
    (await askLeader(cluster, (scheduler) => scheduler.whatIf([machine.name]))) ?? {};
  const isSudden = random.chance(0.5);
  if (!isSudden && (await giveNotice(cluster, machine))) cluster.storage?.checkReplicasOf(machine);
  const { allocation } = referee.state.containers[idByName.get(DATABASE.name) ?? ""] ?? {};
  if (allocation?.node === machine.name && allocation.asleep) cluster.count("saved database lost its host");
  cluster.powerOff(machine);
  const isTimed = isSudden && notices.length === 0;
  await world.runUntil(
    world.nowMs +
      (Math.max(0, ...fates.map(({ afterMs }) => afterMs)) || CALM_MS) +
      (isTimed ? LATE_MS : MOVES_MS),
  );
  // A reboot from the time of the faults may have given it power again.
  if (machine.isUp) return;
  // The moves of a notice take room, so only those with a replica are sure of their place.
  // A replica that has stopped following may become too old meanwhile.
  for (const fate of fates)
    if (isSudden || (fate.way === "replica" && (fate.lostMs ?? 0) < NOTICE_MS))
      checkFate(cluster, fate, isSudden);
  checkJobs(cluster);
  cluster.powerOn(machine, false);
}
