/** The default number of volume copies and the default backup schedule, for the cluster and for projects. Pure. */

import { DEFAULT_PROJECT } from "../../proto/contract/rights.ts";
import { isName } from "../../proto/contract/ids.ts";
import { isVolume } from "../../proto/contract/volumes.ts";
import { Protection, type ProtectionSet } from "../../proto/gen/godwit/v1/failover.ts";
import type { Container } from "../../proto/gen/godwit/v1/log.ts";
import { MIN_BACKUP_SECONDS } from "../../proto/contract/backups.ts";
import type { Cluster } from "./cluster.ts";
import { hasOwnData } from "./own-data.ts";
import { type Outcome, reject } from "./rejection.ts";

interface Protected {
  readonly protections?: { readonly list: readonly Protection[] } | undefined;
}

function settingOf(
  { protections }: Protected,
  project: string,
  key: "backupEverySeconds" | "copies",
): number | undefined {
  const of = (name: string) => protections?.list.find((one) => one.project === name)?.[key];
  return of(project || DEFAULT_PROJECT) ?? of("");
}

export const defaultCopies = (state: Protected, project: string): number =>
  settingOf(state, project, "copies") ?? 1;

/** 0 means that the project has no scheduled backups by default. */
export const defaultBackupSeconds = (state: Protected, project: string): number =>
  settingOf(state, project, "backupEverySeconds") ?? 0;

/**
 * Returns the container's own schedule, or else the default if it has volumes or other data; 0 means none. A job's
 * container does not last, so its volumes are backed up alone.
 */
export function backupSecondsOf(
  cluster: Pick<Cluster, "state">,
  { job, spec }: Pick<Container, "job" | "spec">,
): number {
  if (spec === undefined || job !== undefined) return 0;
  const hasData = spec.volumes.some(isVolume) || (spec.autoRemove !== true && hasOwnData(cluster, spec));
  return spec.backupEverySeconds || (hasData ? defaultBackupSeconds(cluster.state, spec.project) : 0);
}

export function protectionSet(
  { state }: { readonly state: Pick<Cluster["state"], "protections"> },
  { protection = Protection.create() }: ProtectionSet,
): Outcome {
  const { backupEverySeconds, copies, project } = protection;
  if (project !== "" && !isName(project))
    return reject("invalid", `${JSON.stringify(project)} is not the name of a project`);
  if (copies !== undefined && copies !== 1 && copies !== 2)
    return reject("invalid", `a volume cannot have ${copies} copies: use 1 or 2`);
  if (backupEverySeconds && backupEverySeconds < MIN_BACKUP_SECONDS)
    return reject("invalid", `backups must be at least ${MIN_BACKUP_SECONDS} s apart`);
  const before = state.protections?.list.find((one) => one.project === project);
  const list = state.protections?.list.filter((one) => one !== before) ?? [];
  if ((copies ?? backupEverySeconds) !== undefined)
    list.push({
      project,
      copies: copies ?? before?.copies,
      backupEverySeconds: backupEverySeconds ?? before?.backupEverySeconds,
    });
  state.protections = { list: list.sort((a, b) => (a.project < b.project ? -1 : 1)) };
  return undefined;
}
