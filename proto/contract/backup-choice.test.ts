import { expect, test } from "vitest";
import { BackupInfo } from "../gen/godwit/v1/backup.ts";
import { newestNamed, newestOfEachIdentity, noticesOn, planRestores } from "./backup-choice.ts";

/** Each line has a container's name, an identity, volumes and damage. The ids are b0, b1 and so on. */
const listOf = (...lines: string[]): BackupInfo[] =>
  lines.map((line, at) => {
    const [container = "", identity = "", volumes = "", damage = ""] = line.split("|");
    return BackupInfo.fromPartial({
      id: `b${at}`,
      takenAtMs: at * 1_000,
      container,
      identity,
      damage,
      volumes: volumes.split(",").filter(Boolean),
    });
  });

test.for<[string, string[], string[]]>([
  ["a renamed container", ["db|c.1", "db2|c.1"], ["db2"]],
  ["a container that got its name back", ["db|c.1", "db2|c.1", "db|c.1"], ["db"]],
  ["a renamed volume", ["a|c.1+v.0.0|old", "b|d.1+v.0.0|new"], ["b"]],
  ["backups without an identity", ["db||data", "db2||data", "web||"], ["db2", "web"]],
  ["a damaged successor", ["db|c.1", "db2|c.1||bad"], ["db", "db2"]],
])("the newest data wins: %s", ([, lines, names]) => {
  expect(planRestores(listOf(...lines), []).names).toEqual(names);
});

test("restore --all says what it leaves out", () => {
  const backups = listOf("a|c.1|data,logs", "b|d.1|data", "web|e.1");
  expect(planRestores(backups, [{ id: "e", name: "www" }])).toEqual({
    names: ["b"],
    leftOut: [
      "a is left out: the backup b1 of b has newer data of it, but not logs: restore b0 with --name for that",
      "web is left out: it is named www now",
    ],
  });
});

test("containers that share a volume all come back, the one with its newest files first", () => {
  const backups = listOf("a|c.1+v.0|data", "b|d.1+v.0|data", "renamed|d.1+v.0|data").map((backup) => ({
    ...backup,
    sharedVolumes: ["data"],
  }));
  expect(planRestores(backups, []).names).toEqual(["renamed", "a"]);
});

test("a name stands for its newest good backup, and the others are mentioned", () => {
  const backups = listOf("db|c.1", "db|c.1", "db|empty.1", "db|empty.1||bad");
  const chosen = newestNamed(backups, "db");
  expect(chosen?.id).toBe("b2");
  expect(chosen && noticesOn(chosen, { backups, unreadable: ["snapshots/ab"] })).toEqual([
    expect.stringMatching(/^the newer backup b3 .* is damaged: bad$/),
    expect.stringMatching(/may be only in b1 \(\S+\)$/),
    expect.stringMatching(/may be incomplete.*snapshots\/ab/),
  ]);
  expect(newestOfEachIdentity(backups).map(({ id }) => id)).toEqual(["b1", "b3"]);
});
