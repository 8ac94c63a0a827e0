/** Warns of volumes that are unusable, and of replicas that are missing, stale or unable to take over. Pure. */

import type { Volume } from "../../proto/gen/godwit/v1/volume.ts";
import { formatSeconds, someOf, formatTime } from "../model/quantity.ts";
import { replicaFitCheck } from "../state/rules/volumes.ts";
import { type Cluster, nameOf } from "../state/cluster.ts";
import { userOf, usersBeside, usersOf, volumesNeededBy } from "../state/sharing.ts";
import type { ObservedNodes } from "./observed-cluster.ts";
import { replicated } from "./replicas.ts";
import { allCopiedAtMs, copiedAtMs, faultOf } from "./volume-health.ts";

const MAX_WARNINGS = 5;
/** From this age on, `status` warns of a replica. */
export const STALE_MS = 10_000;

/** Says what an operator can do about a volume whose files are out of reach. */
export function wayOut(cluster: Cluster, seen: ObservedNodes, volume: Volume): string {
  const [user] = usersBeside(cluster, volume);
  const atMs = user === undefined ? copiedAtMs(cluster, seen, volume) : allCopiedAtMs(cluster, seen, user);
  if (atMs === 0)
    return 'there is no complete replica; "godwit kept ls" and "godwit backup ls" list other copies';
  const how =
    user === undefined ? `volume move ${volume.name} ${volume.replicaNode}` : `start --anew ${nameOf(user)}`;
  return `"godwit ${how}" continues with the replica on ${volume.replicaNode}, which has the files of ${formatTime(atMs)}`;
}

/** A volume is mounted again only when no container has it. */
const restartAdvice = (names: readonly string[]): string =>
  names.length === 1
    ? `run "godwit restart ${names[0]}"`
    : `stop all of ${someOf(names)} before you start them again`;

function filesWarning(cluster: Cluster, seen: ObservedNodes, volume: Volume): string | undefined {
  const { id, name, node } = volume;
  const fault = faultOf(seen, volume)?.files;
  if (fault) return `${node} cannot open the volume ${name} (${fault}): ${wayOut(cluster, seen, volume)}`;
  const user = userOf(cluster, volume);
  return user !== undefined && seen.nodes.get(node)?.report.readOnlyVolumes?.includes(id) === true
    ? `the volume ${name} is read-only or has lost writes, because the disk of ${node} was full or has failed: make room there, and ${restartAdvice(usersOf(cluster, volume).map(nameOf))}`
    : undefined;
}

function replicaWarning(
  cluster: Cluster,
  seen: ObservedNodes,
  volume: Volume,
  nowMs: number,
): string | undefined {
  const { name, node, replicaNode } = volume;
  if (replicaNode === "") return `the volume ${name} has no replica: no other node can take it now`;
  const replica = `the replica of the volume ${name} on ${replicaNode}`;
  const fault = faultOf(seen, volume)?.replication;
  const why = fault ? `: ${fault}` : "";
  const atMs = copiedAtMs(cluster, seen, volume);
  if (atMs === 0) return `${replica} is not complete yet${why}`;
  if (nowMs - atMs > STALE_MS) return `${replica} is ${formatSeconds(nowMs - atMs)} old${why}`;
  if (atMs - nowMs > STALE_MS)
    return `the age of ${replica} is not known, because the clock of ${node} is ahead`;
  const user = userOf(cluster, volume);
  if (user?.migrationId !== "") return undefined;
  const single = volumesNeededBy(cluster, user).find(({ copies }) => copies < 2);
  const obstacle =
    single === undefined
      ? replicaFitCheck(cluster, user, replicaNode)?.message
      : `${single.name} has no replica ("godwit volume copies ${single.name} 2")`;
  return obstacle && `${nameOf(user)} could not continue with ${replica}, because ${obstacle}`;
}

/** Whether a copy of the volume is on one of these lost nodes, or no other node takes its replica. */
export const lacksCopyWithout = (
  lost: ReadonlySet<string>,
  { copies, made, node, replicaNode }: Pick<Volume, "copies" | "made" | "node" | "replicaNode">,
): boolean => lost.has(node) || lost.has(replicaNode) || (made && copies > 1 && replicaNode === "");

/** Returns up to MAX_WARNINGS warnings, and one more that sums up the remaining volumes. */
export function volumeWarnings(
  cluster: Cluster,
  seen: ObservedNodes,
  nowMs: number,
  explained?: ReadonlySet<string>,
): string[] {
  const warnings = new Map<string, string>();
  for (const [node, names] of cluster.index.volumes.onNode) {
    const { readOnlyVolumes, volumeFaults } = seen.nodes.get(node)?.report ?? {};
    if (readOnlyVolumes === undefined && volumeFaults === undefined) continue;
    for (const volume of [...names].flatMap((name) => cluster.state.volumes[name] ?? [])) {
      const warning = filesWarning(cluster, seen, volume);
      if (warning !== undefined) warnings.set(volume.name, warning);
    }
  }
  for (const volume of replicated(cluster)) {
    if (volume.copies < 2 || warnings.has(volume.name)) continue;
    if (explained !== undefined && lacksCopyWithout(explained, volume)) continue;
    const warning = replicaWarning(cluster, seen, volume, nowMs);
    if (warning !== undefined) warnings.set(volume.name, warning);
  }
  const others = [...warnings.keys()].slice(MAX_WARNINGS);
  const rest = `the volumes ${someOf(others)} have warnings too: see "godwit volume ls"`;
  return [...[...warnings.values()].slice(0, MAX_WARNINGS), ...(others.length > 0 ? [rest] : [])];
}
