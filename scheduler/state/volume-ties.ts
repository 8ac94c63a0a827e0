/**
 * Indexes which volumes must be on one node because of sharing: those that one container or one template mounts. A
 * template counts even without a container, so that the next one finds all its volumes in one place. Pure.
 */

import { DEFAULT_PROJECT } from "../../proto/contract/rights.ts";
import { hasSharedVolume, isVolume, volumeNameOf } from "../../proto/contract/volumes.ts";
import type { Container, State } from "../../proto/gen/godwit/v1/log.ts";
import type { ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";
import { type Touched, touchVolume } from "./touched.ts";

/** Counts, for "<project>/<volume>", the specifications that tie it to each other volume. */
export type Ties = Map<string, Map<string, number>>;

interface Tied {
  readonly state: State;
  readonly index: { readonly volumes: { readonly ties: Ties } };
  readonly touched: Map<string, Touched>;
}

/** Returns these names and all that are tied to them, sorted. Only the ties of those that pass `isFollowed` count. */
export function tiedNames(
  { index }: Pick<Tied, "index">,
  project: string,
  names: readonly string[],
  isFollowed: (name: string) => boolean = () => true,
): string[] {
  const found = new Set(names);
  for (const name of found)
    if (isFollowed(name))
      for (const other of index.volumes.ties.get(`${project}/${name}`)?.keys() ?? []) found.add(other);
  return [...found].sort();
}

/** Marks the orders of the volumes that are tied to this one, since they name those that are replicated together. */
export function touchTied(cluster: Tied, project: string, name: string): void {
  if (cluster.index.volumes.ties.size === 0) return;
  for (const other of tiedNames(cluster, project, [name])) {
    const volume = cluster.state.volumes[other];
    if (volume !== undefined) touchVolume(cluster, volume);
  }
}

function countTies(cluster: Tied, given: string, [first, ...others]: readonly string[], sign: 1 | -1): void {
  if (first === undefined || others.length === 0) return;
  const [{ ties }, project] = [cluster.index.volumes, given || DEFAULT_PROJECT];
  const count = (from: string, to: string): void => {
    const key = `${project}/${from}`;
    const counts = ties.get(key) ?? new Map<string, number>();
    const sum = (counts.get(to) ?? 0) + sign;
    if (sum === 0) counts.delete(to);
    else counts.set(to, sum);
    if (counts.size === 0) ties.delete(key);
    else ties.set(key, counts);
  };
  if (sign === -1) touchTied(cluster, project, first);
  for (const other of others) {
    count(first, other);
    count(other, first);
  }
  if (sign === 1) touchTied(cluster, project, first);
}

export function countContainerTies(cluster: Tied, container: Container, sign: 1 | -1): void {
  const { spec } = container;
  if (spec === undefined || !hasSharedVolume(spec)) return;
  const names = spec.volumes.filter(isVolume).map((mount) => volumeNameOf(container, mount));
  countTies(cluster, spec.project, names, sign);
}

export function countTemplateTies(cluster: Tied, { project, volumes }: ContainerSpec, sign: 1 | -1): void {
  const names = volumes.filter(({ shared }) => shared).map(({ name }) => name);
  countTies(cluster, project, names, sign);
}
