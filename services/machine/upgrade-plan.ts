/** Says whether a cluster can be upgraded live, orders its machines, and finds the moves that CRIU releases would prevent. Pure. */

import { canRestore, compareCriu } from "../../proto/contract/criu-release.ts";
import type { NodeSummary } from "../../proto/gen/godwit/v1/api.ts";
import type { CheckpointInfo } from "../../proto/gen/godwit/v1/checkpoint.ts";
import { someOf } from "../../scheduler/mod.ts";

export interface Upgrade {
  /** The package's version of CRIU; undefined if it has none, so that hosts keep theirs. */
  readonly criu: string | undefined;
  readonly evacuate: boolean;
  /** Names of the machines that get the package. */
  readonly machines: readonly string[];
  readonly leader: string;
  /** Each scheduler has the name of its control machine. */
  readonly schedulers: readonly { readonly id: string }[];
  readonly nodes: readonly NodeSummary[];
  readonly checkpoints: readonly CheckpointInfo[];
}

export interface Plan {
  readonly order: readonly string[];
  /** Reasons why the evacuations cannot be made. */
  readonly obstacles: readonly string[];
  /** Consequences that the operator should know of, but that do not stop the upgrade. */
  readonly notices: readonly string[];
}

/** A machine, an agent or a scheduler. One that does not say its version counts as too old. */
interface Part {
  readonly name: string;
  readonly version?: string | undefined;
}

/** The oldest release that can run in one cluster with this one. The package's preinst names it too. */
const OLDEST_PEER = "0.4";
/** The API reports such rights only as one of the status's warnings. */
const OLD_NATS_RIGHTS = /^the NATS users of .* have more rights than they need/;

const isTooOld = (version = ""): boolean => version.localeCompare(OLDEST_PEER, "en", { numeric: true }) < 0;

/** Returns why the running cluster cannot take the package of this version; undefined if it can. */
export function liveUpgradeFault(
  version: string,
  parts: readonly Part[],
  warnings: readonly string[],
): string | undefined {
  if (isTooOld(version)) return `a running cluster cannot go back to a release before ${OLDEST_PEER}`;
  const old = new Set(parts.filter((part) => isTooOld(part.version)).map(({ name }) => name));
  if (old.size > 0)
    return `Godwit is older than ${OLDEST_PEER} on ${someOf([...old].toSorted())}: upgrade to ${OLDEST_PEER} first, or stop the cluster and install the package on each machine; see docs/upgrades.md`;
  return warnings.find((warning) => OLD_NATS_RIGHTS.test(warning));
}

/**
 * Schedulers must understand their agents, so control machines come first, with the leader last among them. Within
 * each group the oldest CRIU comes first: a host with a newer one can be evacuated only to those that have caught up.
 */
function orderOf({ leader, machines, nodes, schedulers }: Upgrade): string[] {
  const criu = new Map(nodes.map(({ criuVersion, name }) => [name, criuVersion]));
  const rank = (name: string): number =>
    name === leader ? 1 : schedulers.some(({ id }) => id === name) ? 0 : 2;
  return machines.toSorted(
    (a, b) => rank(a) - rank(b) || compareCriu(criu.get(a) ?? "", criu.get(b) ?? "") || (a < b ? -1 : 1),
  );
}

/** The hosts' versions of CRIU, as they change from one machine to the next. */
class Versions {
  readonly #criu: Map<string, string>;

  constructor({ nodes }: Upgrade) {
    this.#criu = new Map(nodes.map(({ criuVersion, name }) => [name, criuVersion]));
  }

  install(name: string, { criu }: Upgrade): void {
    this.#criu.set(name, criu ?? this.criuOf(name));
  }

  criuOf(name: string): string {
    return this.#criu.get(name) ?? "";
  }

  restores(name: string, dumper: string): boolean {
    const own = this.criuOf(name);
    return own === dumper || canRestore(own, dumper);
  }
}

/** Simulates the upgrade, and returns the first evacuation or return that a CRIU would refuse. */
function obstaclesOf(upgrade: Upgrade, order: readonly string[]): string[] {
  const versions = new Versions(upgrade);
  const open = upgrade.nodes.filter(({ schedulable, state }) => schedulable && state === "ready");
  const occupied = new Set(upgrade.nodes.flatMap(({ containers, name }) => (containers > 0 ? name : [])));
  for (const name of order) {
    const before = versions.criuOf(name);
    const others = open.flatMap((node) => (node.name === name ? [] : node.name));
    const targets = others.filter((other) => versions.restores(other, before));
    versions.install(name, upgrade);
    if (!occupied.has(name)) continue;
    if (others.length === 0) return [`no other node can take the containers of ${name}`];
    if (targets.length === 0)
      return [`no other node could restore the containers of ${name}, which has CRIU ${before}`];
    const trap = targets.find((target) => !versions.restores(name, versions.criuOf(target)));
    if (trap === undefined) continue;
    const [there, here] = [versions.criuOf(trap), versions.criuOf(name)];
    return [
      `containers could not return from ${trap} (CRIU ${there}) to ${name} (then CRIU ${here}): dumps never go to an older release`,
    ];
  }
  return [];
}

function noticesOf(upgrade: Upgrade): string[] {
  const { checkpoints, criu, machines, nodes } = upgrade;
  const [before, after] = [new Versions(upgrade), new Versions(upgrade)];
  for (const name of machines) after.install(name, upgrade);
  const changed = machines.filter((name) => before.criuOf(name) !== after.criuOf(name));
  if (criu === undefined || changed.length === 0) return [];
  const notices = [
    `CRIU changes to ${criu} on ${someOf(changed.toSorted())}. Containers and checkpoints go only to the same or a newer release, so until all hosts have it, some moves and restores are refused`,
  ];
  const lost = checkpoints.filter(({ criuVersion, keepers, source, state }) => {
    const dumper = criuVersion ?? before.criuOf(source);
    const isUsable = (versions: Versions): boolean =>
      keepers.some((keeper) => versions.restores(keeper, dumper));
    return state === "stored" && isUsable(before) && !isUsable(after);
  });
  if (lost.length > 0)
    notices.push(
      `CRIU ${criu} will not restore the present checkpoints of ${someOf([...new Set(lost.map(({ container }) => container))].toSorted())}: take new ones afterwards`,
    );
  const behind = nodes.flatMap(({ name }) => (canRestore(after.criuOf(name), criu) ? [] : name));
  if (behind.length > 0)
    notices.push(
      `no container will move live from an upgraded host to ${someOf(behind)}, whose CRIU stays older`,
    );
  return notices;
}

export function planUpgrade(upgrade: Upgrade): Plan {
  const order = orderOf(upgrade);
  return {
    order,
    obstacles: upgrade.evacuate ? obstaclesOf(upgrade, order) : [],
    notices: noticesOf(upgrade),
  };
}
