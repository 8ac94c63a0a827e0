import fc from "fast-check";
import { expect, test } from "vitest";
import { Event } from "../../proto/gen/godwit/v1/api.ts";
import { batchesOf, endOf, EventHistory, type Placed } from "./event-history.ts";

const eventsOf = (projects: readonly (string | undefined)[]): Placed[] =>
  projects.map((project, at) => ({ ...Event.create({ atMs: at + 1, sequence: at + 1, project }), index: 0 }));
const many = (count: number, project?: string) => Array.from({ length: count }, () => project);

test("a burst pushes out only the project's own events, and one gap counts them", () => {
  const history = new EventHistory(100);
  const all = eventsOf([...many(20, "quiet"), ...many(10), ...many(1_000, "loud")]);
  for (const event of all) history.add([event]);
  expect(history.events.slice(0, 30)).toEqual(all.slice(0, 30));
  const [gap, ...kept] = history.events.slice(30);
  expect(kept).toEqual(all.slice(-kept.length));
  expect(kept.length).toBeGreaterThanOrEqual(70);
  expect(gap).toMatchObject({
    ...{ kind: "events.gap", project: "loud", atMs: 1_030 - kept.length },
    gap: { fromMs: 31, events: 1_000 - kept.length },
  });
});

test("every event is kept or counted once, also after a compaction that was cut short", () => {
  const projects = fc.array(fc.constantFrom("a", "a", "a", "b", undefined), { maxLength: 200, size: "max" });
  fc.assert(
    fc.property(projects, fc.nat(200), (given, carried) => {
      const all = eventsOf(given);
      const [before, after] = [new EventHistory(30), new EventHistory(30)];
      for (const event of all) before.add([event]);
      after.restore([...all, ...before.events.slice(0, carried)], endOf(all.length));
      for (const { events } of [before, after]) {
        expect(events.length).toBeLessThanOrEqual(36);
        for (const project of new Set(given)) {
          const own = events.filter((event) => event.project === project);
          const count = given.filter((one) => one === project).length;
          expect(own.reduce((sum, { gap }) => sum + (gap?.events ?? 1), 0)).toBe(count);
          expect(own.filter(({ gap }) => !gap).length).toBeGreaterThanOrEqual(Math.min(count, 10));
        }
      }
    }),
  );
});

test("batches are limited by their size, and a large event has one of its own", () => {
  const sizes = [50_000, 50_000, 50_000, 400_000, 10];
  const events = eventsOf(many(5)).map((event, at) => ({ ...event, message: "x".repeat(sizes[at] ?? 0) }));
  expect([...batchesOf(events)].map(({ length }) => length)).toEqual([2, 1, 1, 1]);
});
