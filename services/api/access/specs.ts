/** Checks that a caller may run what a specification describes. */

import { GodwitError } from "../../../shared/error.ts";
import { isLoopbackPort, lastHostPortOf, LOOPBACK } from "../../../proto/contract/network.ts";
import { DEFAULT_PROJECT } from "../../../proto/contract/rights.ts";
import { isVolume } from "../../../proto/contract/volumes.ts";
import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import type { StateContainer } from "../view/container.ts";
import { mayRunImage, seesImage } from "./images.ts";
import { type Names, withFullNames } from "./own-names.ts";
import { demand, projectFor } from "./scope.ts";
import { PORTS } from "../../../proto/contract/ports.ts";
import { ruleOf } from "../../../scheduler/mod.ts";

/** A container that publishes such a port would take it from its host's own programs, or from Godwit. */
const isHostsPort = (first: number, last: number): boolean =>
  (first < 1024 && last > 0) || Object.values(PORTS).some((port) => first <= port && port <= last);

type Spec = StateContainer["spec"];

/** Lists the settings that reach beyond the container's project. */
const privilegesOf = (spec: Spec): string[] => {
  if (spec === undefined) return [];
  const { networking, ports, priority, publishExposed, sandbox, volumes } = spec;
  return [
    ...(sandbox?.capAdd ?? []).map((name) => `the capability ${name}`),
    ...(sandbox?.seccompUnconfined === true ? ["running without a seccomp filter"] : []),
    ...volumes
      .filter((one) => !isVolume(one))
      .map((one) => `${one.name}:${one.folder}${one.readOnly ? ":ro" : ""}`),
    ...ports
      .filter(({ hostPort, lastHostPort = hostPort }) => isHostsPort(hostPort, lastHostPort))
      .map(
        ({ hostPort, lastHostPort }) =>
          `publishing port ${hostPort}${lastHostPort ? `-${lastHostPort}` : ""}`,
      ),
    // The programs of a host trust whatever listens on its loopback address.
    ...ports
      .filter(isLoopbackPort)
      .map((port) => `publishing ports ${port.hostPort}-${lastHostPortOf(port)} at ${LOOPBACK}`),
    ...(publishExposed ? ["publishing all ports of the image"] : []),
    ...(priority > 0 ? [`the priority ${priority}`] : []),
    ...(networking?.allow ?? [])
      .filter(({ toHosts }) => toHosts)
      .map(
        ({ lastPort, port, protocol }) =>
          `access to the hosts (${port}-${lastPort || port}/${protocol || "tcp"})`,
      ),
  ];
};

/** Checks only added privileges, so a team may keep those that an operator of the cluster has given to its container. */
export function checkPrivileges(spec: Spec, before: Spec): void {
  const had = privilegesOf(before);
  const added = privilegesOf(spec).find((one) => !had.includes(one));
  if (added !== undefined) demand(undefined, "hosts", added.slice(0, 200));
}

/** A project has no quota of processes, so its members could otherwise raise their limit until it means nothing. */
export function checkProcesses(names: Names, spec: Spec, before: Spec): void {
  const most = spec && ruleOf(names.state(), spec)?.containerPids;
  if (most !== undefined && (spec?.limits?.pids ?? 0) > Math.max(most, before?.limits?.pids ?? 0))
    demand(undefined, "hosts", `a limit above ${most} processes in this isolated project`);
}

/**
 * Returns the specification with full names, and with the caller's project if it names none.
 * @param service if it is a template: the name of its service or job, and its present template
 */
export function authorizeSpec(
  names: Names,
  given: ContainerSpec,
  service?: { name: string; before: Spec; isJob?: boolean },
): ContainerSpec {
  const project = projectFor(given.project, "run", service?.name ?? given.name);
  const spec = withFullNames(
    names,
    { ...given, project },
    service?.before,
    service !== undefined,
    service?.isJob,
  );
  checkPrivileges(spec, service?.before);
  checkProcesses(names, spec, service?.before);
  const image = names.state().images[spec.image];
  if (image === undefined || mayRunImage(image, spec.project || DEFAULT_PROJECT)) return spec;
  if (!seesImage(image))
    throw new GodwitError("not-found", `there is no image ${spec.image}: "godwit image ls" lists them`);
  // Whoever runs an image can read its files.
  demand(image.project, "files", `the image ${image.name}`);
  return spec;
}
