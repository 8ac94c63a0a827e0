import { expect, test } from "vitest";

import { type Member, namesOf, together, wantedMachines } from "./plane.ts";

const member = (name: string, keyHash = name): Member => ({ name, address: "10.0.0.1", keyHash });
const nodes = ["m1", "m2", "m3", "m4", "m5"].map((name) => member(name));
const wanted = (add: string[], remove: string[]): string =>
  namesOf(wantedMachines(nodes.slice(0, 3), nodes, { add, remove }, "m1"));

test("a control plane grows, shrinks and exchanges a machine", () => {
  expect([wanted(["m4", "m5"], []), wanted([], ["m2", "m3"]), wanted(["m4"], ["m2"])]).toEqual([
    "m1, m2, m3, m4, m5",
    "m1",
    "m1, m3, m4",
  ]);
});

test.each([
  [["m4"], [], "must be 1, 3 or 5"],
  [["m4", "m4"], [], "must be 1, 3 or 5"],
  [["m2", "m4"], [], "m2 is a control machine already"],
  [["m4", "m"], [], "no node m has joined"],
  [[], ["m2", "m4"], "m4 is not a control machine"],
  [["m4"], ["m1"], "on a control machine that stays"],
])("adding %j and removing %j is refused", (add, remove, why) => {
  expect(() => wanted(add, remove)).toThrow(why);
});

test("a machine that was installed anew is another one, although it has its former name", () => {
  const [present, fresh] = [nodes.slice(0, 3), member("m2", "another key")];
  const machines = wantedMachines(present, [fresh], { add: ["m2"], remove: ["m2"] }, "m1");
  expect([machines.at(-1), together(machines, present).length]).toEqual([fresh, 4]);
});
