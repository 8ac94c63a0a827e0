/** Applies the jobs and services of an application, through the same handlers as their own calls. */

import { applicationKey, componentKey } from "../../../proto/contract/applications.ts";
import { derivedName } from "../../../proto/contract/full-names.ts";
import { isVolume, placesIfApart, volumeNameOf } from "../../../proto/contract/volumes.ts";
import type { ServiceSpec } from "../../../proto/gen/godwit/v1/service.ts";
import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { defaultCopies } from "../../../scheduler/mod.ts";
import { GodwitError } from "../../../shared/error.ts";
import { failoverNotice } from "../../text/failover.ts";
import { DEFAULT_PROJECT } from "../../../proto/contract/rights.ts";
import { mayRunImage, seesImage } from "../access/images.ts";
import { withFullNames } from "../access/own-names.ts";
import { applyJobs } from "../service/jobs.ts";
import { applyServices } from "../service/apply-services.ts";
import { type Pass, WHOLE } from "./pass.ts";
import type { Component } from "../components/wanted.ts";
import { wavesOf } from "./waves.ts";

type Workload = { readonly template: ContainerSpec | undefined };

/** In a dry run, lists the images that the client must add, and continues as if they had been added or rebuilt. */
export function assumeImages(pass: Pass): void {
  const { dryRun, wanted } = pass;
  if (dryRun === undefined) return;
  for (const { spec } of [...wanted.jobs, ...wanted.services]) {
    if (spec.template === undefined || spec.template.image === "") continue;
    const { image: name } = withFullNames(dryRun, spec.template, undefined, true);
    const image = dryRun.state().images[name];
    if (
      image !== undefined &&
      seesImage(image) &&
      mayRunImage(image, spec.template.project || DEFAULT_PROJECT)
    ) {
      if (wanted.rebuiltImages.includes(spec.template.image)) dryRun.assumeImage(name, true);
      if (/:[^/@]*[A-Z][^/]*$/.test(spec.template.image) && name === name.toLowerCase())
        pass.notice(WHOLE, `${name} stands in for ${spec.template.image}: pull that if it is another image`);
      continue;
    }
    dryRun.assumeImage(name);
    pass.change({ kind: "image", name: spec.template.image }, "create");
  }
}

/** Turns `publishExposed` off for an image that is still to be pulled, because its ports are not known yet. */
function withKnownPorts<T extends Workload>({ changes }: Pass, spec: T): T {
  const needsPull = changes.some(({ kind, name }) => kind === "image" && name === spec.template?.image);
  return needsPull ? { ...spec, template: { ...spec.template, publishExposed: false } } : spec;
}

/** Applies all of the components in one request. If a dry run refuses that, it tries each alone to find all refusals. */
async function together<T extends Workload, C>(
  pass: Pass,
  all: readonly Component<T>[],
  apply: (list: { spec: T; expectedVersion: number }[], dryRun: boolean) => Promise<C[]>,
  note: (component: Component<T>, change: C) => void,
): Promise<void> {
  const applySome = async (components: readonly Component<T>[]): Promise<void> => {
    const list = components.map((component) => ({
      spec: withKnownPorts(pass, component.spec),
      expectedVersion: pass.versions.get(componentKey(component)) ?? 0,
    }));
    const changes = list.length === 0 ? [] : await apply(list, pass.dryRun !== undefined);
    for (const [at, change] of changes.entries())
      if (components[at] !== undefined) note(components[at], change);
  };
  const components = all.filter((one) => !pass.isRefused(one));
  try {
    await applySome(components);
  } catch (error) {
    if (pass.dryRun === undefined || !(error instanceof GodwitError)) throw error;
    for (const component of components) await pass.attempt(component, () => applySome([component]));
    if (!components.some((one) => pass.isRefused(one)))
      await pass.attempt(WHOLE, () => Promise.reject(error));
  }
}

/** Somebody who has asked for replicas expects failover. */
function noteNoFailover(pass: Pass, service: Component<ServiceSpec>): void {
  const [state, notice] = [pass.target.state(), failoverNotice(service.spec)];
  const mounts = service.spec.template?.volumes ?? [];
  const volumes = pass.wanted.volumes.filter(({ name }) => mounts.some((mount) => mount.name === name));
  const hasReplica = [...mounts, ...volumes.map(({ spec }) => spec)].some(({ copies }) => copies > 1);
  if (notice !== undefined && (hasReplica || defaultCopies(state, pass.wanted.project) > 1))
    pass.notice(service, notice);
}

/** The roll-out would stop the old container, and then find that it cannot make a new one. */
function checkPlaceable({ target }: Pass, { name: service, spec }: Component<Workload>): void {
  const first = { service, spec: { name: derivedName(service, 1) } };
  const mounts = spec.template?.volumes.filter(isVolume) ?? [];
  const places = placesIfApart(
    mounts.flatMap((mount) => target.state().volumes[volumeNameOf(first, mount)] ?? []),
  );
  if (places === undefined) return;
  throw new GodwitError(
    "refused",
    `the volumes of ${service} are on different nodes (${places}): move them or their containers together first`,
  );
}

export async function convergeWorkloads(pass: Pass): Promise<void> {
  const { means, target, wanted } = pass;
  const waves = wavesOf(wanted);
  if ("cycle" in waves) {
    const message = `these would wait for each other: ${waves.cycle.map(({ given }) => given).join(" → ")}`;
    await pass.attempt(waves.cycle[0] ?? WHOLE, () => Promise.reject(new GodwitError("invalid", message)));
  }
  for (const component of wanted.services)
    await pass.attempt(component, () => checkPlaceable(pass, component));
  const owned = target.state().applications[applicationKey(wanted)]?.parts ?? [];
  const siblings = owned.flatMap(({ kind, name }) => (kind === "service" ? name : []));
  // A dry run stores no services or jobs, so it has to check all of a kind at once.
  for (const wave of pass.dryRun === undefined && "list" in waves ? waves.list : [wanted]) {
    await together(
      pass,
      wave.jobs,
      async (jobs, dryRun) => (await applyJobs(target, { jobs, dryRun }, true)).jobs,
      (component, job) => pass.change(component, job.action, { job }),
    );
    await together(
      pass,
      wave.services,
      async (services, dryRun) =>
        (await applyServices(target, means.volumes, { services, dryRun }, { ...wanted, siblings })).services,
      (component, service) => {
        pass.change(component, service.action, { service });
        for (const notice of service.notices) pass.notice(component, notice);
        noteNoFailover(pass, component);
      },
    );
  }
}
