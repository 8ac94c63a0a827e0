import { afterAll, beforeAll, describe, expect, test } from "vitest";

import { MigrationMode } from "../../proto/gen/godwit/v1/spec.ts";
import { readText } from "../../shared/linux/proc.ts";
import { until } from "../e2e/cluster.ts";
import { criuOf, signal } from "./faults.ts";
import { heldAt } from "./held-at.ts";
import { notePoints, passedPoints } from "./hold.ts";
import { keepLogs } from "./kept-logs.ts";
import { Laboratory } from "./laboratory.ts";
import { type Point, POINTS } from "./points.ts";
import { runRow } from "./run-row.ts";
import { rowName, ROWS } from "./rows.ts";

/** One row of each kind; test/churn/state cancels moves. `npm run test:long -- faults` runs all of them. */
const CHOSEN = [
  "source, after status frozen:no: kill agent",
  "source, after status frozen:maybe: kill criu",
  "source, after phase FROZEN: cut source|scheduler",
  "source, after phase DUMPED: kill nats",
  "target, before phase RESTORED: pause agent",
  "target, after status restoring:ran: kill agent",
  "target, before criu pre-resume: kill agent",
  "target, after status restoring:given-up: kill agent",
  "source, after status halted:maybe: kill agent",
  "scheduler, after entry migrationSwitched: kill scheduler",
  "reorder chunks",
  "direct link: no fault",
  "target's disk is full",
  "kill filler after the switch",
];

/**
 * Returns the points that an undisturbed move in this mode must reach. The others are only tested by their
 * rows.
 */
const pointsOf = (mode: MigrationMode): readonly Point[] =>
  POINTS.filter(
    ({ cold = false, onAbort = false, onLoss = false, onSpoilt = false, postcopy = false }) =>
      !onAbort &&
      !onLoss &&
      !onSpoilt &&
      cold === (mode === MigrationMode.COLD) &&
      postcopy === (mode === MigrationMode.POSTCOPY),
  );
const MODES = [MigrationMode.AUTO, MigrationMode.POSTCOPY, MigrationMode.COLD];

describe("rows of the fault matrix", () => {
  let laboratory: Laboratory;
  beforeAll(async () => {
    laboratory = await Laboratory.open();
  });
  afterAll(async () => {
    await laboratory[Symbol.asyncDispose]();
  });

  test.each(MODES)("a move (%s) reaches each of its points", async (mode) => {
    const { source, target } = await laboratory.ready();
    const folderOf = ({ side }: Point): string =>
      laboratory.holdFolder(side === "source" ? source : side === "target" ? target : side);
    const points = pointsOf(mode);
    expect(points.length).toBeGreaterThan(0);
    for (const point of points) notePoints(folderOf(point));
    const { state } = await laboratory.ended(await laboratory.startMove(target, mode));
    expect(state).toBe("finished");
    const lacking = (): string[] =>
      points.flatMap((point) => {
        const passed = passedPoints(folderOf(point));
        return (["before", "after"] as const)
          .map((when) => `${when} ${point.name}`)
          .filter((one) => !passed.includes(one));
      });
    await until("all of them to be passed", () => lacking().length === 0).catch(() => undefined);
    expect(lacking()).toEqual([]);
    // A cold move has closed the client's connection.
    await laboratory.discard();
  });

  test.each(CHOSEN)("%s", async (name) => {
    const row = ROWS.find((candidate) => rowName(candidate) === name);
    if (row === undefined) throw new Error("there is no such row");
    // Production does not verify its moves, and their steps then overlap more.
    await laboratory.cluster.must("verify-moves", CHOSEN.indexOf(name) % 2 === 0 ? "on" : "off");
    const result = await runRow(laboratory, row);
    if (result.outcome === "wrong") {
      process.stdout.write(`its logs: ${keepLogs(laboratory.cluster, result.row)}\n`);
      // Remove a container with an error, so that it does not affect the following rows.
      await laboratory.discard();
    }
    expect(`${result.outcome}: ${result.words}`).toMatch(/^(moved|stayed|ended): /);
  });

  test.each(["make the crowd", "verify the memory"])(
    'a restore does not blame the copy if CRIU has died after "%s"',
    async (step) => {
      const { source, target } = await laboratory.ready();
      const id = await heldAt(laboratory, target, `step ${step}`, "after", async (held) => {
        const started = await laboratory.startMove(target, MigrationMode.AUTO, 0, { verify: true });
        for (const { pid } of criuOf(laboratory, target, await held())) signal(pid, "SIGKILL");
        await until("the restored processes to end", () =>
          laboratory.cluster
            .processesOn(target, laboratory.containerId)
            .every((pid) => !readText(`/proc/${pid}/comm`).startsWith("redis")),
        );
        return started;
      });
      expect((await laboratory.ended(id)).error).toContain("CRIU died");
      await laboratory.checkUnharmed(source);
    },
  );
});
