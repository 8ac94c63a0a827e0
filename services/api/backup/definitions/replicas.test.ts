import { expect, test } from "vitest";

import { BackupInfo } from "../../../../proto/gen/godwit/v1/backup.ts";
import { newerWith } from "./replicas.ts";

test("a shared volume comes from its newest sound backup, and not from that of a namesake", () => {
  const of = (takenAtMs: number, more: Partial<BackupInfo> = {}) =>
    BackupInfo.create({ takenAtMs, identity: `${"a".repeat(16)}.1`, volumes: ["files"], ...more });
  const all = [
    of(1),
    of(3),
    of(2),
    of(4, { damage: "cut" }),
    of(5, { identity: `${"b".repeat(16)}.1` }),
    of(6, { volumes: ["other"] }),
  ];
  expect(newerWith("files", of(1), all)?.takenAtMs).toBe(3);
  expect(newerWith("files", of(3), all)).toBeUndefined();
});
