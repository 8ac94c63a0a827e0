import { expect, test } from "vitest";
import { identityOf } from "../../../proto/contract/backups.ts";
import { BackupSeries } from "../../../proto/gen/godwit/v1/backup.ts";
import { AllocationState, DesiredState } from "../../../proto/gen/godwit/v1/log.ts";
import { backupWarnings, dueVerification, isNews, nextBackup } from "../../operations/backups/schedule.ts";
import { command } from "../command.ts";
import { Drive, idOf } from "../../testing/drive.ts";
import { digestOf, sampleImage } from "../../testing/sample.ts";
import { imageOf } from "../image-of.ts";
import { eventsOf } from "../../operations/events.ts";

const HOUR_MS = 3_600_000;

test("a container that went back to a snapshot keeps that image, and kept files get theirs back", () => {
  const drive = new Drive("n1");
  const id = idOf(1);
  drive.run(1, "db", "n1");
  const revert = (letter: string, epoch: number): string | undefined => {
    const image = `snapshot/db:${letter}`;
    drive.must(command("imageAdded", { image: sampleImage(image, letter) }));
    const outcome = drive.try(command("containerReverted", { containerId: id, image, epoch }));
    drive.must(command("imageRemoved", { name: image }));
    return outcome?.message;
  };
  const stop = (): void => {
    drive.must(command("containerDesiredSet", { id, desired: DesiredState.STOPPED, restartGeneration: 0 }));
    drive.observe(1, AllocationState.EXITED);
  };
  expect(revert("b", 2)).toContain("is not stopped");
  for (const [at, letter] of ["b", "c"].entries()) {
    stop();
    expect(revert(letter, at + 2)).toBeUndefined();
    const { allocation, spec } = drive.container(1);
    expect(allocation).toMatchObject({ node: "n1", epoch: at + 2, inheritsEpoch: 0 });
    expect(spec && imageOf(drive.cluster, spec)?.digest).toBe(digestOf(letter));
  }
  stop();
  const restoreKept = (imageDigest: string): string | undefined =>
    drive.try(command("keptCopyRestored", { containerId: id, node: "n1", epoch: 4, copy: "k", imageDigest }))
      ?.message;
  expect(restoreKept(digestOf("d"))).toContain("was removed");
  expect(restoreKept(digestOf("b"))).toBeUndefined();
  expect(drive.container(1).spec?.imageDigest).toBe(digestOf("b"));
  drive.must(command("imageRemoved", { name: digestOf("c") }));
  drive.must(command("containerRemoveRequested", { id, force: true }));
  drive.must(command("containerRemoved", { id }));
  expect(Object.keys(drive.cluster.state.images)).toEqual(["redis"]);
});

test("a backup is due after its interval, and sooner after a failure, which is a warning until then", () => {
  const drive = new Drive("n1");
  const containerId = idOf(2);
  const dueAfter = (ms: number): string | undefined => nextBackup(drive.cluster, drive.atMs + ms);
  drive.run(1, "web", "n1");
  drive.create(2, "db", { backupEverySeconds: 6 * 3_600 });
  drive.place(2, "n1");
  expect(dueAfter(0)).toBeUndefined();
  drive.observe(2, AllocationState.RUNNING);
  expect(dueAfter(0)).toBe(containerId);

  drive.must(command("backupEnded", { containerId, backupId: "", error: "the disk is full" }));
  expect(backupWarnings(drive.cluster)).toEqual(["the last backup of db failed: the disk is full"]);
  expect([dueAfter(60_000), dueAfter(HOUR_MS)]).toEqual([undefined, containerId]);

  drive.must(command("backupEnded", { containerId, backupId: "b", error: "" }));
  expect(backupWarnings(drive.cluster)).toEqual([]);
  expect([dueAfter(5 * HOUR_MS), dueAfter(6 * HOUR_MS)]).toEqual([undefined, containerId]);
});

test("a container's backups get another identity whenever its files are replaced", () => {
  const drive = new Drive("n1");
  const containerId = idOf(1);
  drive.run(1, "db", "n1");
  const backUp = (): string => {
    const identity = identityOf(drive.container(1), []);
    drive.must(
      command("backupEnded", { containerId, backupId: "b", error: "", series: BackupSeries.create() }),
    );
    return identity;
  };
  const seen = [backUp(), backUp()];
  for (const epoch of [2, 3]) {
    drive.must(
      command("containerDesiredSet", {
        id: containerId,
        desired: DesiredState.STOPPED,
        restartGeneration: 0,
      }),
    );
    drive.observe(1, AllocationState.EXITED);
    drive.must(command("containerReverted", { containerId, image: "redis", epoch }));
    seen.push(backUp(), backUp());
  }
  expect(seen).toEqual([1, 1, 2, 2, 3, 3].map((epoch) => `${containerId}.${epoch}`));
});

test("verifications keep their schedule, and damage is reported once and warned of until it is gone", () => {
  const drive = new Drive("n1");
  const isDueAfter = (hours: number): boolean =>
    dueVerification(drive.cluster, drive.atMs + hours * HOUR_MS) !== undefined;
  expect(isDueAfter(999)).toBe(false);
  drive.must(command("backupHealthNoted", { verifyEverySeconds: 24 * 3_600 }));
  expect(isDueAfter(0)).toBe(true);
  drive.must(command("backupHealthNoted", { round: { endedAtMs: 0, intact: 0, error: "no room" } }));
  expect([isDueAfter(0.5), isDueAfter(2)]).toEqual([false, true]);
  expect(backupWarnings(drive.cluster)).toEqual(["not all backups could be verified: no room"]);
  drive.must(command("backupHealthNoted", { round: { endedAtMs: 0, intact: 1, error: "" } }));
  expect([isDueAfter(23), isDueAfter(25)]).toEqual([false, true]);

  const damage = { backups: [{ id: "b1", container: "db", reason: "bad" }], unreadable: [] };
  const found = command("backupHealthNoted", { damage });
  expect(eventsOf(drive.cluster, found)).toEqual([
    { kind: "backup.damaged", subject: "db", message: "b1: bad" },
  ]);
  drive.must(found);
  expect([isNews(drive.cluster, { damage }), eventsOf(drive.cluster, found)]).toEqual([false, []]);
  expect(backupWarnings(drive.cluster)).toEqual(["these backups are damaged: b1 of db"]);
  drive.must(command("backupHealthNoted", { damage: { backups: [], unreadable: [] } }));
  expect(backupWarnings(drive.cluster)).toEqual([]);
});
