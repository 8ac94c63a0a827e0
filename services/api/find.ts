/**
 * Finds containers, migrations, nodes and images by the names that people give. Calls that change what they
 * find must not pass any options. Only calls that read may pass `byPrefix`; services/cli/changing-verbs.integration.test.ts
 * tests every call of the API for that. Things that the caller may not see are not found.
 */

import type { DeepReadonlyState } from "../../scheduler/mod.ts";
import { lookUp, type LookUpOptions } from "../../proto/contract/lookup.ts";
import { projectOfSpec } from "../../proto/contract/rights.ts";
import { AllocationState } from "../../proto/gen/godwit/v1/log.ts";
import { GodwitError } from "../../shared/error.ts";
import { isShared, seesImage, storedImageName } from "./access/images.ts";
import { demand, lookUpOwn, may, ownAmong, ownName, ownProjects } from "./access/scope.ts";
import type { StateContainer } from "./view/container.ts";
import type { ImageRecord } from "./view/image.ts";
import type { MigrationRecord } from "./view/migration.ts";
import type { NodeRecord } from "./view/node.ts";

export function findContainer(
  state: DeepReadonlyState,
  wanted: string,
  options?: LookUpOptions,
): StateContainer {
  const named = Object.values(state.containers).map((record) => ({
    id: record.id,
    name: record.spec?.name ?? record.id,
    project: projectOfSpec(record.spec),
    record,
  }));
  return lookUpOwn(named, wanted, "container", "'godwit ps' lists them", options).record;
}

/** Finds a container, or else the first replica of a service, preferably one that runs. */
export function findContainerOrReplica(
  state: DeepReadonlyState,
  wanted: string,
  options?: LookUpOptions,
): StateContainer {
  try {
    return findContainer(state, wanted, options);
  } catch (error) {
    const name = ownName(wanted, (own) => state.services[own] !== undefined);
    const rank = (one: StateContainer): string =>
      `${Number(one.retiring || one.allocation?.state !== AllocationState.RUNNING)} ${one.spec?.name}`;
    const [first] = Object.values(state.containers)
      .filter(({ service, spec }) => service !== "" && service === name && may("view", projectOfSpec(spec)))
      .sort((a, b) => rank(a).localeCompare(rank(b), "en", { numeric: true }));
    if (first === undefined || GodwitError.from(error).code === "denied") throw error;
    return findContainer(state, first.id);
  }
}

/** Returns undefined for a container that was removed. Its history then concerns only the cluster. */
export const projectOfContainer = (state: DeepReadonlyState, id: string): string | undefined =>
  projectOfSpec(state.containers[id]?.spec);

/** Finds a migration by its id only, because a container has many migrations. */
export function findMigration(
  state: DeepReadonlyState,
  wanted: string,
  options?: LookUpOptions,
): MigrationRecord {
  const named = Object.values(state.migrations).map((record) => ({
    id: record.id,
    project: projectOfContainer(state, record.containerId),
    record,
  }));
  return lookUpOwn(named, wanted, "migration", "'godwit migrations' lists them", options).record;
}

export function findNode(
  state: DeepReadonlyState,
  wanted: string,
  options?: LookUpOptions,
): { name: string; node: NodeRecord } {
  const named = Object.entries(state.nodes).map(([name, node]) => ({ name, node }));
  return lookUp(named, wanted, "node", "'godwit node ls' lists them", options);
}

/**
 * Finds an image by its full name: the beginning of a name with a tag could mean another image. A digest, or
 * the beginning of one, is accepted too.
 */
export function findImage(state: DeepReadonlyState, wanted: string, isExact = false): ImageRecord {
  const isDigest = /^sha256:[0-9a-f]{6,}$/.test(wanted);
  const named = Object.values(state.images)
    .filter(seesImage)
    .map((record) => ({
      name: record.name,
      ...(isDigest ? { id: record.digest } : {}),
      record,
    }));
  const projects = isExact ? [] : ownProjects();
  const own = projects.map((project) => `${project}/${wanted}`);
  const hint = "'godwit image ls' lists them, 'godwit image import NAME PATH' adds one";
  const full = ownAmong(wanted, own, (name) => state.images[name]?.project === name.split("/", 1)[0]);
  const { record } = lookUp(named, storedImageName(state, full, projects), "image", hint);
  if (!isShared(record)) demand(record.project);
  return record;
}
