/**
 * Takes scheduled backups into a repository in memory. The schedule, the identities and the retention are the product's;
 * restic and the copying of files are left out.
 */

import { expiredBy, identityOf } from "../../../proto/contract/backups.ts";
import { GodwitError } from "../../../shared/error.ts";
import { BackupInfo } from "../../../proto/gen/godwit/v1/backup.ts";
import type { Container } from "../../../proto/gen/godwit/v1/log.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";
import { volumesOf } from "../../../scheduler/state/sharing.ts";
import type { SimCluster } from "../cluster.ts";
import { dataReferee } from "../context.ts";
import { type Content, covers } from "./disks.ts";

type Backup = BackupInfo & { readonly contents: readonly Content[] };

export function scheduleBackups(cluster: SimCluster, untilMs: number): void {
  const { world } = cluster;
  const random = world.random.fork("backups");
  let stored: Backup[] = [];

  async function take(scheduler: Scheduler, container: Container): Promise<void> {
    const volumes = volumesOf(cluster.referee.replica.cluster, container);
    const contents = volumes.flatMap((volume) => dataReferee().liveOf(volume) ?? []);
    const isThere = cluster.kernel
      .runningOn(container.id)
      .some(({ name }) => name === container.allocation?.node);
    // The API refuses snapshots of a volume that the log does not know to have files.
    if (contents.length < volumes.length || !isThere || volumes.some(({ made }) => !made)) return;
    const backup = {
      ...BackupInfo.fromPartial({
        ...{ id: random.bytes(6).toString("hex"), container: container.spec?.name ?? "", scheduled: true },
        ...{ takenAtMs: Date.now(), identity: identityOf(container, volumes) },
      }),
      contents,
    };
    const expired = expiredBy(backup, stored, container.spec?.backupKeep ?? "");
    stored = [...stored.filter((one) => !expired.includes(one)), backup];
    for (const { contents: gone, id } of expired) {
      cluster.count("backup expired");
      const lost = gone.find(
        (content) => !stored.some((one) => one.contents.some((other) => covers(other, content))),
      );
      if (lost !== undefined)
        world.violated(`the backup ${id} expires, and no other has its write ${lost.id}`);
    }
    await scheduler.backups.noteEnd({ containerId: container.id, backupId: backup.id, error: "" });
  }

  const look = (): void => {
    const { leader, referee } = cluster;
    if (world.nowMs > untilMs) return;
    world.after(random.between(0, 5_000), undefined, look);
    world.after(0, leader?.process, () => {
      const scheduler = leader?.running;
      if (scheduler === undefined || leader?.replica?.sequence !== cluster.server.last) return;
      // A seed is shorter than most intervals, so some backups come early.
      const early = Object.values(referee.state.containers).filter(({ spec }) => spec?.backupEverySeconds);
      const container = referee.state.containers[scheduler.backups.next() ?? ""] ?? random.maybe(early);
      if (container !== undefined)
        take(scheduler, container).catch((error: unknown) => {
          if (!(error instanceof GodwitError)) throw error;
        });
    });
  };
  look();
}
