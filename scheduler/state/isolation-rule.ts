/**
 * The rule of an isolated project: each of its containers is isolated, and has limits for memory, processes and disk.
 * The log applies it to every container that it creates. Templates of services and jobs stay as they were written, so a
 * change of the rule replaces no container and runs no job. Pure.
 */

import { isIsolated, withIsolation } from "../../proto/contract/isolation.ts";
import { diskQuotaOf } from "../../proto/contract/rates.ts";
import { DEFAULT_PROJECT } from "../../proto/contract/rights.ts";
import { hasRootVolume } from "../../proto/contract/volumes.ts";
import type { Container, Project, State } from "../../proto/gen/godwit/v1/log.ts";
import { type ContainerSpec, Resources } from "../../proto/gen/godwit/v1/spec.ts";
import { someOf } from "../model/quantity.ts";
import { type Cluster, nameOf } from "./cluster.ts";
import { defaultFileSystem } from "./default-file-system.ts";
import { imageOf } from "./image-of.ts";
import { projectOf } from "./placement-index.ts";
import { type Outcome, outcomeOf, reject } from "./rejection.ts";
import { checkSandbox } from "../../proto/settings/declared/sandbox.ts";

type Rule = Omit<Project, "domains">;
type Projects = { readonly projects: Readonly<Record<string, Rule>> };

/** Returns the container's project if that is isolated. */
export function ruleOf({ projects }: Projects, spec: Pick<ContainerSpec, "project">): Rule | undefined {
  const project = projects[spec.project || DEFAULT_PROJECT];
  return project?.isolated === true ? project : undefined;
}

function lackOf(spec: ContainerSpec): string | undefined {
  if (!isIsolated(spec)) return "user ids of its own";
  if (!spec.limits?.memoryBytes) return "a memory limit";
  if (!spec.limits.pids) return "a limit of processes";
  return diskQuotaOf(spec.limits) > 0 || hasRootVolume(spec) ? undefined : "a disk quota";
}

export const breaksRule = (state: Projects, spec: ContainerSpec | undefined): boolean =>
  spec !== undefined && ruleOf(state, spec) !== undefined && lackOf(spec) !== undefined;

/** Drops "none" limits so that the project's limits apply. A backup cannot be edited, so refusing it would not help. */
export const withoutUnlimited = (state: Projects, spec: ContainerSpec): ContainerSpec =>
  spec.limits === undefined || ruleOf(state, spec) === undefined
    ? spec
    : { ...spec, limits: { ...spec.limits, memoryUnlimited: undefined, pidsUnlimited: undefined } };

/** Adds what the spec lacks for its project's rule. The quota is enforced even if that leaves no host for it. */
export function underRule(state: State, spec: ContainerSpec): ContainerSpec {
  const rule = ruleOf(state, spec);
  if (rule === undefined || lackOf(spec) === undefined) return spec;
  const limits = Resources.create(withoutUnlimited(state, spec).limits);
  limits.memoryBytes ||= rule.containerMemoryBytes ?? 0;
  limits.pids ||= rule.containerPids ?? 0;
  if (diskQuotaOf(limits) === 0 && !hasRootVolume(spec)) {
    limits.diskBytes ||= rule.containerDiskBytes ?? 0;
    limits.diskEnforced = true;
    if (defaultFileSystem(state, limits.diskBytes) === "xfs") limits.diskOnXfs = true;
  }
  // Keep `seccompUnconfined`, so that the request is refused instead of silently changed.
  const sandbox = {
    ...withIsolation(spec.sandbox, true),
    seccompUnconfined: spec.sandbox?.seccompUnconfined,
  };
  return { ...spec, limits, sandbox };
}

const refusal = ({ project }: ContainerSpec, words: string): Outcome =>
  reject("refused", `project ${project || DEFAULT_PROJECT} is isolated, and ${words}`);

/** Returns why a container cannot be isolated, if its spec or its project's rule requires isolation. */
export function isolationCheck(cluster: Cluster, given: ContainerSpec): Outcome {
  const spec = underRule(cluster.state, given);
  if (!isIsolated(spec)) return undefined;
  const fault = outcomeOf(() => checkSandbox(spec, imageOf(cluster, spec)?.config?.user));
  return fault === undefined || isIsolated(given) ? fault : refusal(spec, fault.message);
}

/** Like `isolationCheck`, for settings from a user's request. In an isolated project it also refuses the limit "none". */
export function requestCheck(cluster: Cluster, spec: ContainerSpec): Outcome {
  const { memoryUnlimited, pidsUnlimited } = spec.limits ?? {};
  return (memoryUnlimited || pidsUnlimited) && ruleOf(cluster.state, spec) !== undefined
    ? refusal(
        spec,
        `its containers need a limit of ${memoryUnlimited ? "memory" : "processes"}: leave out "none"`,
      )
    : isolationCheck(cluster, spec);
}

function remedyOf({ job, service }: Container, name: string): string {
  if (job !== undefined) return "the next run of a job follows it";
  return service === ""
    ? `"godwit update ${name} --isolated --restart" keeps the files`
    : `"godwit service restart ${service}" replaces the replicas`;
}

/** Refuses other settings or files for a container, unless it follows the rule afterwards. */
export function changeCheck({ state }: Cluster, container: Container, after = container.spec): Outcome {
  if (after === undefined || !breaksRule(state, after)) return undefined;
  const name = nameOf(container);
  return breaksRule(state, container.spec)
    ? refusal(after, `${name} must follow that rule first: ${remedyOf(container, name)}`)
    : refusal(after, `${name} must keep ${lackOf(after)}`);
}

/** Names the containers that are older than their project's rule and do not follow it. */
export function ruleWarnings({ index, state }: Cluster): { projects: string[]; text: string }[] {
  if (!index.templates.usedSpecs().some((spec) => breaksRule(state, spec))) return [];
  const older = Object.values(state.containers).filter((one) => !one.removing && breaksRule(state, one.spec));
  return [...Map.groupBy(older, projectOf)].flatMap(([project, all]) =>
    Array.from(
      Map.groupBy(all, (one) => remedyOf(one, "NAME")),
      ([remedy, some]) => ({
        projects: [project],
        text: `project ${project} is isolated, but that rule does not hold for ${someOf(some.map(nameOf).sort())} yet: ${remedy}`,
      }),
    ),
  );
}
