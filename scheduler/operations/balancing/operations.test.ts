import { expect, test } from "vitest";
import type { Command, MigrationStarted } from "../../../proto/gen/godwit/v1/log.ts";
import { BalancePolicy, BalanceSettings } from "../../../proto/gen/godwit/v1/spec.ts";
import { command } from "../../state/command.ts";
import { settingsAtMsOf } from "../../state/rules/balancing.ts";
import { BalanceWorld } from "../../testing/balance-world.ts";
import { idOf } from "../../testing/drive.ts";
import { BalanceOperations } from "./operations.ts";
import { Reports } from "../../leader/hosts/reports.ts";
import { withRequest } from "../../leader/requests/request.ts";
import { contextOf } from "../../testing/operations-context.ts";

/** Sets up nodes of which two are far busier than the others. Nothing is moved before somebody asks for it. */
const uneven = (): {
  world: BalanceWorld;
  proposed: Command[];
  /** Returns the balancer's operations as a newly elected leader has them. */
  operations: () => BalanceOperations;
} => {
  const world = new BalanceWorld(["n1", "n2", "n3", "n4"], {
    policy: "BALANCE_POLICY_RECOMMEND",
    smoothingMs: 1_000,
    parallel: 4,
  });
  for (let at = 0; at < 8; at += 1) world.run(`c${at}`, at < 4 ? "n1" : "n2", 900);
  world.go(10);
  const proposed: Command[] = [];
  let next = 0x5000;
  const operations = (): BalanceOperations =>
    new BalanceOperations(
      contextOf(world.drive, {
        append: (one) => {
          proposed.push(one);
          return Promise.resolve(world.drive.try(one));
        },
        newId: () => idOf((next += 1)),
        reports: () => {
          const reports = new Reports(15_000, world.drive.atMs);
          for (const [name, picture] of world.observed.nodes) reports.nodes.set(name, picture);
          return Object.assign(reports, { balancer: world.balancer });
        },
      }),
    );
  return { world, proposed, operations };
};

test("a repeated request starts its moves only once, and gets the same answer", async () => {
  const { world, proposed, operations } = uneven();
  const ask = (request: number) => withRequest(idOf(request), () => operations().run());
  const first = await ask(0x70);
  expect(first.migrationIds.length).toBeGreaterThan(1);
  expect(first.migrationIds).toEqual(first.moves.map((_, at) => idOf(0x70 + at)));
  expect(world.migrations.map(({ id }) => id).toSorted()).toEqual([...first.migrationIds].toSorted());
  const { length } = proposed;
  const again = await ask(0x70);
  expect([again.migrationIds, again.moves]).toEqual([first.migrationIds, first.moves]);
  expect(proposed.length).toBe(length);
});

test("a repeated request returns the moves that are in the log, if only some were recorded", async () => {
  const { world, proposed, operations } = uneven();
  const [one] = (await withRequest(idOf(0x70), () => operations().run())).migrationIds;
  const others = world.migrations.length - 1;
  // The new leader's log contains only the second of the moves.
  const fresh = uneven();
  const second = proposed[1];
  if (second === undefined) throw new Error("one move is not enough for this test");
  fresh.world.drive.must(second);
  const again = await withRequest(idOf(0x70), () => fresh.operations().run());
  expect(others).toBeGreaterThan(0);
  expect(again.migrationIds).toEqual([idOf(0x71)]);
  expect(again.migrationIds).not.toContain(one);
  expect(fresh.world.migrations).toHaveLength(1);
});

test("a request without an id starts new moves each time", async () => {
  const { world, operations } = uneven();
  const first = await operations().run();
  expect(first.migrationIds.length).toBeGreaterThan(0);
  const again = await operations().run();
  expect(again.migrationIds.some((id) => first.migrationIds.includes(id))).toBe(false);
  expect(world.migrations).toHaveLength(first.migrationIds.length + again.migrationIds.length);
});

/** Plans two moves between four different nodes, without applying them. */
const plannedMoves = async (): Promise<[MigrationStarted, MigrationStarted]> => {
  const { proposed, operations } = uneven();
  await operations().run();
  const [first, second] = proposed.flatMap(({ command: one }) =>
    one?.$case === "migrationStarted" ? one.value : [],
  );
  if (first === undefined || second === undefined) throw new Error("this test needs two moves");
  return [first, second];
};
const refusalOf = (world: BalanceWorld, start: MigrationStarted): string | undefined =>
  world.drive.try(command("migrationStarted", start))?.message;

test("a planned move does not start once the balancer has been switched off", async () => {
  const [move] = await plannedMoves();
  const { world, operations } = uneven();
  await operations().set(BalanceSettings.fromPartial({ policy: BalancePolicy.OFF }), ["policy"]);
  expect(refusalOf(world, move)).toMatch(/settings have changed/);
});

test("moves that were planned at the same time keep to the cluster's limit", async () => {
  const [first, second] = await plannedMoves();
  const { world, operations } = uneven();
  await operations().set(BalanceSettings.fromPartial({ parallel: 1 }), ["parallel"]);
  const settingsAtMs = settingsAtMsOf(world.cluster);
  expect(refusalOf(world, { ...first, settingsAtMs })).toBeUndefined();
  expect(refusalOf(world, { ...second, settingsAtMs })).toMatch(/the cluster is at its limit/);
});

test("moves that were planned at the same time keep to a node's limit", async () => {
  const [first, second] = await plannedMoves();
  const { world } = uneven();
  expect(refusalOf(world, first)).toBeUndefined();
  expect(refusalOf(world, { ...second, to: first.to })).toBe(
    `${first.to} is at its limit of concurrent moves`,
  );
});

test("a move in the format of earlier schedulers is applied as they apply it", async () => {
  const moves = await plannedMoves();
  const { world, operations } = uneven();
  await operations().set(BalanceSettings.fromPartial({ parallel: 1 }), ["parallel"]);
  for (const move of moves)
    world.drive.must(command("migrationStarted", { ...move, settingsAtMs: undefined }));
  expect(world.migrations).toHaveLength(2);
});
