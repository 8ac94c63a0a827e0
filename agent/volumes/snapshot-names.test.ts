import * as fc from "fast-check";
import { expect, test } from "vitest";

import {
  commonMoment,
  describe,
  isSnapshotName,
  nextName,
  ofKind,
  outdatedMarks,
  planRound,
  SPARE_MS,
  type SnapshotKind,
} from "./snapshot-names.ts";

const NOW_MS = 1_700_000_000_000;

function namesOf(kinds: readonly SnapshotKind[]): string[] {
  const names: string[] = [];
  // The clock runs backwards, as it may between hosts.
  for (const [at, kind] of kinds.entries())
    names.push(nextName(names.at(-1), NOW_MS - at, kind, kind === "user" ? `s${at}` : ""));
  return names;
}

test("after a round the other host has every user's snapshot, and each difference had its parent there", () => {
  const kind = fc.constantFrom<SnapshotKind>("user", "move", "replica");
  fc.assert(
    fc.property(
      fc.array(fc.tuple(kind, fc.boolean())),
      fc.constantFrom<SnapshotKind>("move", "replica"),
      (had, last) => {
        const ours = namesOf([...had.map(([one]) => one), last]);
        expect(ours.filter(isSnapshotName).toSorted()).toEqual(ours);
        const theirs = new Set(ours.filter((_, at) => had[at]?.[1]));
        const { kept, sends } = planRound(ours, theirs, ours.at(-1) ?? "", ofKind(ours, "replica"));
        for (const { name, parent } of sends) {
          expect(parent === undefined ? theirs.size === 0 : theirs.has(parent)).toBe(true);
          expect(theirs).not.toContain(name);
          theirs.add(name);
        }
        expect(kept.filter((name) => !theirs.has(name))).toEqual([]);
        expect(ours.filter((name) => describe(name).kind === "user" && !kept.includes(name))).toEqual([]);
        expect(kept.at(-1)).toBe(ours.at(-1));
      },
    ),
  );
});

test("marks give way to age and to a full volume, and users' snapshots never do", () => {
  const ours = namesOf(["user", "move", "move", "move", "replica"]);
  const outdated = (afterMs: number, forReplica: boolean, isNearlyFull: boolean): number[] =>
    outdatedMarks(ours, { forReplica, isNearlyFull, nowMs: NOW_MS + afterMs }).map((name) =>
      ours.indexOf(name),
    );
  expect(outdated(0, true, false)).toEqual([1]);
  expect(outdated(0, false, false)).toEqual([1, 4]);
  expect(outdated(0, true, true)).toEqual([1, 2, 3]);
  expect(outdated(SPARE_MS, true, false)).toEqual([1, 2, 3]);
});

test("the volumes of a group have only the moments in common that all of them have a mark of", () => {
  const at = (number: number, afterMs: number, kind: string): string =>
    `${String(number).padStart(12, "0")}.${NOW_MS + afterMs}.${kind}`;
  const data = [at(1, 0, "replica"), at(2, 5, "user.a"), at(3, 9, "replica")];
  const log = [at(7, 0, "replica"), at(8, 5, "user.a")];
  expect(commonMoment([data, log])).toBe(NOW_MS);
  expect(commonMoment([data, [...log, at(9, 9, "replica")]])).toBe(NOW_MS + 9);
  expect(commonMoment([log])).toBe(NOW_MS + 5);
  expect(commonMoment([data, []])).toBeUndefined();
});

test.each(["../x", "000000000001.1700000000000.user.a/b", "000000000001.1700000000000.move\n", "live"])(
  "%j from another host is no snapshot's name",
  (name) => expect(isSnapshotName(name)).toBe(false),
);
