import { expect, test } from "vitest";
import { ContainerInfo, DrainStatus, MigrationInfo, NodeSummary } from "../../../proto/gen/godwit/v1/api.ts";
import { ContainerSpec, MigrationMode, RestartPolicy } from "../../../proto/gen/godwit/v1/spec.ts";
import { containerColumns, containerDetail, containerRow, memoryKillsText } from "./container.ts";
import { migrationRow, migrationSummary } from "./migration.ts";
import { drainDocument } from "./drain.ts";
import { nodeRow } from "./node.ts";
import { modeWord, parseMode } from "../../text/words.ts";
import { parsePolicy, parseRestart, restartWord } from "../../../proto/settings/words.ts";

// Scripts rely on these names, so a change here breaks them.
test("JSON output has the documented fields", () => {
  const info = ContainerInfo.fromPartial({
    id: "c1",
    spec: { name: "web", image: "redis", labels: { a: "b" } },
    state: "running",
    node: "n1",
    epoch: 2,
    address: "10.88.0.2/16",
  });
  expect(containerRow(info)).toMatchObject({
    name: "web",
    id: "c1",
    image: "redis",
    node: "n1",
    state: "running",
    address: "10.88.0.2",
    restarts: 0,
    epoch: 2,
    labels: { a: "b" },
  });
  const limited = { ...info, spec: ContainerSpec.fromPartial({ limits: { pids: 9 } }) };
  const defaultLimits = { memoryBytes: 2 ** 30, memoryPercent: 0, pids: 0, openFiles: 0, logBytes: 0 };
  expect(containerRow({ ...limited, defaultLimits })).toMatchObject({
    limits: {
      memoryBytes: { limit: 2 ** 30, from: "cluster" },
      pids: { limit: 9, from: "container" },
      openFiles: { limit: null, from: null },
    },
  });
  expect(containerDetail(info)).toMatchObject({
    desired: "",
    spec: { restart: "always", migration: "live", limits: { cpus: 0 } },
  });
  const move = MigrationInfo.fromPartial({
    id: "m",
    container: "web",
    from: "n1",
    to: "n2",
    mode: MigrationMode.CHECKPOINT,
    state: "finished",
    figures: { blackoutMs: 87.1234, totalMs: 400, memoryBytes: 5, sentBytes: 3 },
  });
  expect(migrationRow(move)).toEqual({
    verified: false,
    asleep: false,
    endedConnections: 0,
    resetConnections: 0,
    verifyMs: 0,
    way: "nats",
    id: "m",
    container: "web",
    from: "n1",
    to: "n2",
    mode: "checkpoint",
    state: "finished",
    rounds: 0,
    blackoutMs: 87.123,
    totalMs: 400,
    memoryBytes: 5,
    sentBytes: 3,
    reusedBytes: 0,
    filesystemBytes: 0,
    error: null,
    errorCode: null,
    predicted: null,
  });
  expect(migrationSummary(move)).toBe(
    "web moved from n1 to n2 (checkpoint): blackout 87 ms, total 400 ms, memory 5 B, sent 3 B",
  );
  expect(Object.keys(nodeRow(NodeSummary.fromPartial({ name: "n1" })))).toEqual(
    expect.arrayContaining([
      "name",
      "state",
      "schedulable",
      "containers",
      "cpus",
      "memoryBytes",
      "load",
      "lease",
    ]),
  );
  const drain = drainDocument(
    DrainStatus.fromPartial({
      node: "n1",
      moved: [{ container: "web", to: "n2", migrationId: "m" }],
      totalMs: 12.6,
    }),
  );
  expect(drain).toMatchObject({
    node: "n1",
    moved: [{ container: "web", to: "n2", migration: "m" }],
    failed: [],
    remaining: [],
    totalMs: 13,
  });
});

test("processes that were killed for lack of memory are counted and named", () => {
  const killed = (count: number, process: string): ContainerInfo =>
    ContainerInfo.fromPartial({ node: "n1", state: "running", memoryKills: { count, process } });
  const stateOf = containerColumns(0).find(({ title }) => title === "STATE")?.cell;
  expect(memoryKillsText(ContainerInfo.fromPartial({ node: "n1" }))).toBeUndefined();
  expect(memoryKillsText(killed(1, "worker"))).toMatch(/1 process on n1 \(worker\)$/);
  expect(memoryKillsText(killed(3, "worker"))).toMatch(/3 processes on n1 \(the last one: worker\)$/);
  expect(stateOf?.(killed(3, "worker"))).toBe("running, out of memory: worker");
  expect(stateOf?.(killed(1, ""))).toBe("running, out of memory");
  const ended = { ...killed(1, "worker"), state: "exited", exitCode: 1 };
  expect(stateOf?.(ended)).toBe("exited (1)");
  expect(stateOf?.({ ...ended, exitCode: 137, restartInMs: 2_000 })).toBe(
    "exited (137), out of memory: worker, restarting in 2s",
  );
});

test("enum values are converted to words and back", () => {
  for (const word of ["auto", "cold", "checkpoint", "precopy", "postcopy"])
    expect(modeWord(parseMode(word))).toBe(word);
  for (const word of ["always", "on-failure", "never"]) expect(restartWord(parseRestart(word))).toBe(word);
  expect(restartWord(RestartPolicy.UNSPECIFIED)).toBe("always");
  expect(() => parseMode("fast")).toThrow("use auto, cold, checkpoint, precopy or postcopy");
  expect(() => parsePolicy("constructor")).toThrow("unknown migration policy");
});
