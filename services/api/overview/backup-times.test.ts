import { setImmediate as turn } from "node:timers/promises";

import { expect, test, vi } from "vitest";

import { BackupInfo } from "../../../proto/gen/godwit/v1/backup.ts";
import { BackupTimes } from "./backup-times.ts";

const DATA = { name: "data", project: "shop", createdAtMs: 10 };
const backup = (takenAtMs: number, rest: Partial<BackupInfo> = {}): BackupInfo =>
  BackupInfo.create({ container: "db", project: "shop", volumes: ["data"], takenAtMs, ...rest });

test("a volume's time is that of its own newest intact backup, and stays while the repository fails", async () => {
  const backups = [backup(20), backup(30), backup(40, { damage: "torn" }), backup(50, { project: "blog" })];
  const list = vi.fn<() => Promise<{ backups: BackupInfo[]; unreadable: [] }>>();
  list.mockResolvedValueOnce({ backups, unreadable: [] }).mockRejectedValue(new Error("no route"));
  let nowMs = 0;
  const times = new BackupTimes({ list }, new AbortController().signal, () => nowMs);
  expect([times.known().takenAtMs(DATA), times.known().notice]).toEqual([
    undefined,
    "the backup repository is being read",
  ]);
  await turn();
  const { notice, takenAtMs } = times.known();
  expect([DATA, { ...DATA, createdAtMs: 35 }, { ...DATA, name: "logs" }].map(takenAtMs)).toEqual([30, 0, 0]);
  expect([notice, list.mock.calls.length]).toEqual(["", 1]);

  nowMs = 60_000;
  times.known();
  await turn();
  expect([times.known().takenAtMs(DATA), times.known().notice]).toEqual([
    30,
    "the backup repository cannot be read: no route",
  ]);
});
