/** Starts a new proxy, with the certificates of the lost one's newest backup. */

import { newestNamed } from "../../../../proto/contract/backup-choice.ts";
import { INGRESS_NAME } from "../../../../proto/contract/ingress.ts";
import type { IngressSettings } from "../../../../proto/gen/godwit/v1/ingress.ts";
import { demand } from "../../access/scope.ts";
import { volumePart } from "../catalog.ts";
import { prepareProxy } from "../../ingress/proxy.ts";
import { changedSettings } from "../../ingress/settings.ts";
import type { Restoring } from "./restore-service.ts";

/** Returns notes for the user. */
export async function restoreIngress(restoring: Restoring, saved: IngressSettings): Promise<string[]> {
  demand(undefined, "admin", "the ingress");
  const { backups, scheduler, signal, volumes } = restoring;
  const settings = changedSettings(saved, {});
  const spec = await prepareProxy(restoring, true, signal);
  const isKept = scheduler.state().volumes[INGRESS_NAME]?.importing === false;
  const own = backups.filter(({ project }) => project === INGRESS_NAME);
  const backup = isKept ? undefined : newestNamed(own, INGRESS_NAME);
  await volumes.fillFor(
    spec,
    () => backup && restoring.open(backup).part(volumePart({ name: INGRESS_NAME })),
    signal,
    async () => void (await scheduler.containers.create(spec, settings)),
  );
  if (isKept) return ["its volume exists, and keeps its certificates"];
  return [
    backup
      ? `it has the certificates of the backup ${backup.id}`
      : "it has no backup, and gets new certificates",
  ];
}
