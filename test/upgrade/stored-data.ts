/** Lets a release make a volume, snapshots and a scheduled backup, and checks what today's version does with them. */

import { deepStrictEqual, match, strictEqual } from "node:assert/strict";
import type { ClusterUser } from "../e2e/cluster-user.ts";
import { until } from "../e2e/cluster.ts";

export type Command = (...args: string[]) => Promise<string>;

interface BackupRow {
  readonly id: string;
  readonly scheduled: boolean;
}

const RUN = "run --stop-signal KILL --volume books:/data:size=64m ledger redis -- sleep 9999";
const SCHEDULE = "update ledger --backup-every 1m --keep 1";

function commandsOf(command: Command) {
  const godwit = (line: string): Promise<string> => command(...line.split(" "));
  return {
    godwit,
    write: (day: string) => command("exec", "ledger", "--", "sh", "-c", `echo ${day} | tee /data/day /own`),
    backups: async () => JSON.parse(await godwit("backup ls ledger -o json")) as BackupRow[],
  };
}

/** Leaves a volume with Monday's file, whose "before-restore" and backup have Tuesday's. Returns the backup's id. */
export async function storeData(released: Command): Promise<string> {
  const { backups, godwit, write } = commandsOf(released);
  await godwit("backup init");
  await godwit(RUN);
  await write("monday");
  await godwit("volume snapshot create books monday");
  await write("tuesday");
  await godwit(SCHEDULE);
  await until("the scheduled backup", async () => (await godwit("events")).includes("backup.stored"));
  await godwit("rm -f ledger");
  await godwit("volume snapshot restore books monday");
  return (await backups())[0]?.id ?? "";
}

export async function checkStoredData(user: ClusterUser, backupId: string): Promise<void> {
  const { backups, godwit, write } = commandsOf((...args) => user.must(...args));
  const restoreKept = async (): Promise<void> => {
    const kept = await user.json<{ id: string; volume: string | null }[]>("kept", "ls");
    await godwit(`kept restore ${kept.find(({ volume }) => volume === "books")?.id}`);
  };
  await godwit("volume rm books");
  await restoreKept();
  await godwit("volume snapshot restore books monday");
  await restoreKept();
  await godwit(RUN);
  strictEqual(await user.sh("ledger", "cat /data/day"), "tuesday\n");

  // The second scheduled backup of the namesake makes its first one expire, but not that of the release.
  await write("wednesday");
  await godwit(SCHEDULE);
  const first = await until("a new backup", async () => (await backups()).find(({ id }) => id !== backupId));
  await until("it to expire", async () => (await backups()).every(({ id }) => id !== first.id), 180_000);
  await godwit("rm -f ledger");
  const [{ id, scheduled } = {}] = await backups();
  deepStrictEqual({ id, scheduled }, { id: backupId, scheduled: true });
  match(await godwit(`backup verify ${backupId}`), /intact/);
  await godwit(`backup restore ${backupId} --name earlier`);
  strictEqual(await user.sh("earlier", "cat /data/day /own"), "tuesday\ntuesday\n");
}
