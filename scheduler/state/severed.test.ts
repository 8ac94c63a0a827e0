import { expect, test } from "vitest";

import { AllocationState, NodeState } from "../../proto/gen/godwit/v1/log.ts";
import { MigrationMode } from "../../proto/gen/godwit/v1/spec.ts";
import { command } from "./command.ts";
import { everything, listingsOf } from "../plan/listings.ts";
import { Drive, idOf } from "../testing/drive.ts";
import { sampleNode } from "../testing/sample.ts";

const { ASLEEP, EXITED, RUNNING, STARTING } = AllocationState;

function running(): Drive {
  const drive = new Drive("n1", "n2");
  drive.run(1, "web", "n1");
  return drive;
}

/** Returns what hosts are told of the container. */
const told = ({ cluster }: Drive): string[] =>
  [...listingsOf(cluster, everything(cluster))].flatMap(({ item }) =>
    item?.$case === "severed" ? (item.value.isVacant ? "vacant" : "answers") : [],
  );

function lose(drive: Drive): void {
  drive.must(command("nodeFenceSet", { node: "n1", fenceMs: 6_000, fault: "" }));
  drive.must(command("nodeStateChanged", { node: "n1", state: NodeState.LOST, reason: "" }));
  drive.must(command("nodeFenced", { node: "n1" }));
}

test("a lost host's container is severed only when it gets another, and is vacant until it runs", () => {
  const drive = running();
  lose(drive);
  expect(told(drive)).toEqual([]);
  drive.place(1, "n2");
  drive.observe(1, STARTING);
  expect(told(drive)).toEqual(["vacant"]);
  drive.observe(1, RUNNING);
  expect(told(drive)).toEqual(["answers"]);
});

test("a removed host's container is severed, and answers again if that host returns", () => {
  const drive = running();
  lose(drive);
  drive.must(command("nodeRemoved", { node: "n1" }));
  expect(told(drive)).toEqual(["vacant"]);
  drive.must(command("nodeJoined", { info: sampleNode("n1"), incarnation: "i-n1" }));
  expect(told(drive)).toEqual(["answers"]);
});

test("moves, sleeps and ordinary ends sever nothing", () => {
  const drive = running();
  drive.startMove(7, 1, "n2", "", MigrationMode.PRECOPY);
  drive.must(command("migrationSwitched", { id: idOf(7) }));
  drive.must(command("migrationReturned", { id: idOf(7), reason: "" }));
  for (const state of [STARTING, RUNNING, ASLEEP]) drive.observe(1, state);
  drive.must(command("nodeJoined", { info: sampleNode("n1"), incarnation: "booted" }));
  for (const state of [RUNNING, EXITED]) drive.observe(1, state);
  expect(told(drive)).toEqual([]);
});

test("a sleeper that ends is severed", () => {
  const drive = running();
  for (const state of [ASLEEP, EXITED]) drive.observe(1, state);
  expect(told(drive)).toEqual(["vacant"]);
});

test("after a boot, a container is vacant only when its host has found it ended", () => {
  const drive = running();
  drive.must(command("nodeJoined", { info: sampleNode("n1"), incarnation: "booted" }));
  expect(told(drive)).toEqual(["answers"]);
  drive.observe(1, EXITED, -1);
  expect(told(drive)).toEqual(["vacant"]);
});
