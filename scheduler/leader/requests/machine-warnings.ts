/**
 * Warns of nearly full disks of hosts, schedulers and nats-servers, of hosts whose containers may be
 * cut off, of old NATS rights, of runc versions with known holes, and of CRIU versions that this
 * version of Godwit does not know or that cannot restore a checkpoint.
 */

import { isBeyondKnownCriu, isKnownCriu } from "../../../proto/contract/criu-release.ts";
import { CheckpointState } from "../../../proto/gen/godwit/v1/checkpoint.ts";
import { NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import type { Disk } from "../../../proto/gen/godwit/v1/scheduler.ts";
import { scarcityOf } from "../../model/disk.ts";
import { formatSeconds, someOf } from "../../model/quantity.ts";
import { openHoles } from "../../model/runc-holes.ts";
import type { ObservedMoves } from "../../plan/observed-cluster.ts";
import { otherCriu } from "../../state/host-match.ts";
import type { Cluster } from "../../state/cluster.ts";

const ADVICE = "free some space";

/** Shorter waits are normal: an append may take a moment, and an election of JetStream some seconds. */
const STUCK_MS = 10_000;

/**
 * Warns when nats-server stores nothing. After a write has failed on a full disk, it takes no more
 * writes until it is restarted.
 */
export const stuckWarnings = (stuckMs: number): string[] =>
  stuckMs < STUCK_MS
    ? []
    : [
        `nats-server answers but has stored nothing for ${formatSeconds(stuckMs)}: if its disk is full, free some space, then run 'systemctl restart nats-server' on its host ('godwit dev start' for a cluster of 'godwit dev')`,
      ];

/** Makes one warning for all hosts. Lost hosts are left out, because nobody knows which version they have now. */
const runcWarning = (nodes: Cluster["state"]["nodes"]): string[] => {
  const hosts: string[] = [];
  const holes = new Set<string>();
  for (const [name, node] of Object.entries(nodes)) {
    const version = node.info?.runcVersion ?? "";
    const open = node.state === NodeState.LOST ? [] : openHoles(version);
    if (open.length > 0) hosts.push(`${name} (${version})`);
    for (const hole of open) holes.add(hole);
  }
  return hosts.length === 0
    ? []
    : [
        `the runc of ${someOf(hosts.toSorted())} has known vulnerabilities, ${[...holes].toSorted().join(", ")}: run deploy/setup.sh there, then 'systemctl restart godwit-agent' (for a cluster of 'godwit dev', run 'godwit dev down' and 'godwit dev up')`,
      ];
};

/**
 * Warns of a CRIU that is not known. Hosts check the dumps that other hosts send them, but these checks cover
 * only what the CRIU versions known to Godwit can do.
 */
const criuWarning = (nodes: Cluster["state"]["nodes"]): string[] => {
  const about = (isMeant: (version: string) => boolean, words: string): string[] => {
    const hosts = Object.entries(nodes).flatMap(([name, { info, state }]) =>
      state !== NodeState.LOST && info?.criuVersion && isMeant(info.criuVersion)
        ? `${name} (${info.criuVersion})`
        : [],
    );
    return hosts.length === 0 ? [] : [`the CRIU of ${someOf(hosts.toSorted())} ${words}`];
  };
  return [
    ...about(
      isBeyondKnownCriu,
      'is newer than this version of Godwit knows, so containers from other hosts are not fully checked: see "Containers from other hosts" in docs/security.md',
    ),
    ...about(
      (version) => !isKnownCriu(version),
      "is no release that Godwit knows, so it must pass a self-test, and moves pause for longer: see docs/criu.md",
    ),
  ];
};

/** Warns of checkpoints that none of their keepers can restore with the CRIU that it has now. */
const checkpointWarning = ({ checkpoints, nodes }: Cluster["state"]): string[] => {
  const names = new Set<string>();
  for (const { containerName, criuVersion, keepers, source, state, superseded } of Object.values(
    checkpoints,
  )) {
    if (state !== CheckpointState.STORED || superseded) continue;
    const infos = keepers.flatMap((keeper) => nodes[keeper]?.info ?? []);
    if (
      infos.length > 0 &&
      infos.every((info) => otherCriu({ name: source, criuVersion }, info) !== undefined)
    )
      names.add(containerName);
  }
  return names.size === 0
    ? []
    : [
        `checkpoints of ${someOf([...names].toSorted())} cannot be restored with the CRIU of the nodes that keep them: upgrade those nodes, or remove the checkpoints ('godwit checkpoint ls' lists them)`,
      ];
};

/** @param disks what each scheduler says of the machine that it runs on, by scheduler id */
export const machineWarnings = (
  { state }: Cluster,
  seen: ObservedMoves,
  disks: ReadonlyMap<string, readonly Disk[]>,
): string[] => {
  const warnings = [...runcWarning(state.nodes), ...criuWarning(state.nodes), ...checkpointWarning(state)];
  const withOldRights: string[] = [];
  for (const [name, node] of Object.entries(state.nodes)) {
    const report = seen.nodes.get(name)?.report;
    if (report?.oldNatsRights === true) withOldRights.push(name);
    if ((report?.networkFault ?? "") !== "") warnings.push(`node ${name}: ${report?.networkFault ?? ""}`);
    const freeBytes = report?.load?.diskBytesFree;
    if (freeBytes === undefined) continue;
    const scarcity = scarcityOf({ bytes: node.info?.diskBytes ?? 0, freeBytes });
    if (scarcity !== undefined)
      warnings.push(`the container disk of node ${name} is nearly full (${scarcity}): ${ADVICE}`);
  }
  if (withOldRights.length > 0)
    warnings.push(
      `the NATS users of ${someOf(withOldRights.toSorted())} have more rights than they need and could read messages to other hosts: renew them as described in docs/install-by-hand.md under "Upgrades"`,
    );
  for (const [id, stores] of disks)
    for (const { bytes, freeBytes, path } of stores) {
      const scarcity = scarcityOf({ bytes, freeBytes });
      if (scarcity !== undefined)
        warnings.push(
          `the disk with ${path} on the machine of scheduler ${id} is nearly full (${scarcity}): ${ADVICE}`,
        );
    }
  return warnings;
};
