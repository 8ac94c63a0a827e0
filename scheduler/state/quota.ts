/** Limits on what all containers of a project may use together. Pure functions. */

import { DEFAULT_PROJECT } from "../../proto/contract/rights.ts";
import { hasRootVolume } from "../../proto/contract/volumes.ts";
import { RATES } from "../../proto/contract/rates.ts";
import type { Project } from "../../proto/gen/godwit/v1/log.ts";
import type { ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";
import { formatBytes, formatCpus } from "../model/quantity.ts";
import type { Cluster } from "./cluster.ts";
import { type ProjectUse } from "./placement-index.ts";
import { reject, type Outcome } from "./rejection.ts";

const NO_USE: Readonly<ProjectUse> = { memoryBytes: 0, cpuMillis: 0, diskBytes: 0, containers: 0 };
export const projectUse = (cluster: Cluster, project: string): Readonly<ProjectUse> =>
  cluster.index.placement.projects.get(project) ?? NO_USE;

const MEASURES = [
  { of: "memoryBytes", text: formatBytes, what: "memory", flag: "--memory" },
  { of: "cpuMillis", text: formatCpus, what: "cpu", flag: "--cpus" },
  { of: "diskBytes", text: formatBytes, what: "disk", flag: "--disk" },
  ...RATES.map((rate) => ({
    ...rate,
    text: rate.isBytes ? (bytes: number) => `${formatBytes(bytes)}/s` : String,
  })),
] as const;

/** Returns why the project's volumes cannot grow by this much; undefined means that they can. */
export const volumeQuotaCheck = (cluster: Cluster, project: string, moreBytes: number): Outcome => {
  const [used, most] = [
    projectUse(cluster, project).diskBytes,
    cluster.state.projects[project]?.diskBytes ?? 0,
  ];
  return most > 0 && moreBytes > 0 && used + moreBytes > most
    ? reject(
        "exhausted",
        `project ${project} uses ${formatBytes(used)} of at most ${formatBytes(most)} of disk, so there is no room for ${formatBytes(moreBytes)} more: raise the limit with "godwit project set ${project}"`,
      )
    : undefined;
};

/**
 * Returns why the project cannot have one more container like this; undefined means that it can.
 * @param replaced the spec that the container has had so far, if it exists already
 */
export const quotaCheck = (cluster: Cluster, spec: ContainerSpec, replaced?: ContainerSpec): Outcome => {
  const name = spec.project || DEFAULT_PROJECT;
  const limits: Project | undefined = cluster.state.projects[name];
  if (limits === undefined) return undefined;
  const use = projectUse(cluster, name);
  const raise = `remove some of its containers, or raise the limit with "godwit project set ${name}"`;
  if (replaced === undefined && limits.containers > 0 && use.containers >= limits.containers)
    return reject(
      "exhausted",
      `project ${name} has ${use.containers} of at most ${limits.containers} containers: ${raise}`,
    );
  for (const { of, text, what, flag } of MEASURES) {
    const [used = 0, most = 0] = [use[of], limits[of]];
    if (most === 0) continue;
    // The size of its root volume is such a container's limit, and counts as that of any volume.
    if (of === "diskBytes" && hasRootVolume(spec)) continue;
    const wanted = spec.limits?.[of] ?? 0;
    const more = wanted - (replaced?.limits?.[of] ?? 0);
    if (wanted === 0 && (replaced === undefined || more < 0))
      return reject(
        "refused",
        `project ${name} has a ${what} limit, so its containers need one too: add ${flag}`,
      );
    if (more > 0 && used + more > most)
      return reject(
        "exhausted",
        `project ${name} uses ${text(used)} of at most ${text(most)} of ${what}, so there is no room for ${text(more)} more: ${raise}`,
      );
  }
  return undefined;
};
