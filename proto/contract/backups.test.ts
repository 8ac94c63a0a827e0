import * as fc from "fast-check";
import { expect, test } from "vitest";
import { BackupInfo } from "../gen/godwit/v1/backup.ts";
import { Container } from "../gen/godwit/v1/log.ts";
import { Volume } from "../gen/godwit/v1/volume.ts";
import { expiredBy, identityOf, parseKeep } from "./backups.ts";

const HOUR_MS = 3_600_000;
const backupAt = (time: string): BackupInfo =>
  BackupInfo.fromPartial({ id: time, identity: "a", scheduled: true, takenAtMs: Date.parse(`${time}Z`) });

const rule = fc
  .uniqueArray(fc.constantFrom("", "h", "d", "w", "m", "y"), { minLength: 1 })
  .chain((letters) =>
    fc.tuple(...letters.map((one) => fc.integer({ min: 1, max: 4 }).map((n) => `${n}${one}`))),
  )
  .map((parts) => parts.join());
/** The clock may also go back between two backups. */
const history = fc
  .array(
    fc.record({
      identity: fc.constantFrom("", "a", "a", "b"),
      scheduled: fc.constantFrom(true, true, false),
      damage: fc.constantFrom("", "", "", "a part is missing"),
      hours: fc.oneof(fc.integer({ min: -3, max: 30 }), fc.integer({ min: 0, max: 3_000 })),
    }),
    { maxLength: 60, size: "max" },
  )
  .map((steps) => {
    let takenAtMs = Date.UTC(2026, 0);
    return steps.map(({ hours, ...rest }, at) =>
      BackupInfo.fromPartial({ ...rest, id: `${at}`, takenAtMs: (takenAtMs += hours * HOUR_MS) }),
    );
  });

/** Stores the backups one after the other, and returns those that are left. */
const leftOf = (backups: readonly BackupInfo[], keep: string): BackupInfo[] =>
  backups.reduce<BackupInfo[]>((before, stored) => {
    const expired = expiredBy(stored, [...before, stored], keep);
    return [...before, stored].filter((one) => !expired.includes(one));
  }, []);

test.for([
  ["2", ["2026-03-02T09:00", "2026-03-02T09:30"]],
  ["2h", ["2026-03-02T00:00", "2026-03-02T09:30"]],
  ["3d", ["2026-02-28T12:00", "2026-03-01T23:59", "2026-03-02T09:30"]],
  ["3w", ["2025-12-31T12:00", "2026-03-01T23:59", "2026-03-02T09:30"]],
  ["2m", ["2026-02-28T12:00", "2026-03-02T09:30"]],
  ["2d,9y", ["2025-12-31T12:00", "2026-03-01T23:59", "2026-03-02T09:30"]],
] as const)("the rule %s keeps the newest backup of each period", ([keep, left]) => {
  const times =
    "2025-12-30T12:00 2025-12-31T12:00 2026-02-28T12:00 2026-03-01T23:59 2026-03-02T00:00 2026-03-02T09:00 2026-03-02T09:30";
  expect(leftOf(times.split(" ").map(backupAt), keep).map(({ id }) => id)).toEqual(left);
});

test("only a later good backup of the same identity makes a scheduled one expire", () => {
  fc.assert(
    fc.property(history, rule, (backups, keep) => {
      const left = leftOf(backups, keep);
      for (const gone of backups.filter((one) => !left.includes(one))) {
        expect(gone).toMatchObject({ scheduled: true, damage: "", identity: expect.stringMatching(/./) });
        const successors = left.filter(
          (one) => one.identity === gone.identity && one.takenAtMs > gone.takenAtMs,
        );
        expect(successors.map(({ damage }) => damage)).toContain("");
      }
    }),
  );
});

test("an identity keeps no more backups than its rule says, whatever else the repository has", () => {
  fc.assert(
    fc.property(history, rule, (unsorted, keep) => {
      const backups = unsorted
        .toSorted((a, b) => a.takenAtMs - b.takenAtMs)
        .map((one, at) => ({ ...one, takenAtMs: one.takenAtMs + at }));
      const isOwn = (one: BackupInfo): boolean => one.identity === "a" && one.scheduled && one.damage === "";
      const left = leftOf(backups, keep).filter(isOwn);
      expect(left).toEqual(leftOf(backups.filter(isOwn), keep));
      expect(left.length).toBeLessThanOrEqual([...parseKeep(keep).values()].reduce((a, b) => a + b));
    }),
  );
});

test("an identity follows the data, and not the name", () => {
  const of = (
    container: Parameters<typeof Container.fromPartial>[0],
    ...volumes: Partial<Volume>[]
  ): string =>
    identityOf(
      Container.fromPartial({ id: "c", ...container }),
      volumes.map((volume) => Volume.fromPartial({ id: "v", ...volume })),
    );
  expect(of({ spec: { name: "old" } }, {}, { id: "w" })).toBe(of({ spec: { name: "new" } }, { id: "w" }, {}));
  expect(of({ service: "web" }, {})).toBe(of({ service: "web", id: "successor" }, {}));
  const others = [
    of({}),
    of({ service: "web", id: "successor" }),
    of({}, {}),
    of({ id: "namesake" }, {}),
    of({ allocation: { epoch: 2 } }, {}),
    ...[{}, { id: "namesake" }, { generation: 1 }, { rewoundAtMs: 1 }].map((one) =>
      of({ service: "web" }, one),
    ),
  ];
  expect(new Set(others).size).toBe(others.length);
});
