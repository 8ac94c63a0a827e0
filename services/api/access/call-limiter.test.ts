import { afterEach, beforeEach, expect, test, vi } from "vitest";

import { GodwitError } from "../../../shared/error.ts";
import { parseGrant } from "../../../proto/contract/rights.ts";
import { Project } from "../../../proto/gen/godwit/v1/log.ts";
import { CallLimiter, weightOf } from "./call-limiter.ts";
import { inTurn, withMeter } from "./call-meter.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const who = (name: string, ...roles: string[]) => ({ name: `token:${name}`, grants: roles.map(parseGrant) });
const [ANNA, BEN, CARL] = [who("anna", "operator:shop"), who("ben", "viewer:shop"), who("carl", "run:blog")];
const PATIENT = { isGone: () => false, tellWhy: () => undefined };

function limited(shop: Partial<Project>) {
  const projects = new Map([["shop", Project.create(shop)]]);
  const stopping = new AbortController();
  const [began, failed, counted]: [string[], GodwitError[], string[]] = [[], [], []];
  const told: string[] = [];
  const open: (Disposable | undefined)[] = [];
  const limiter = new CallLimiter(
    {
      projectOf: (name) => projects.get(name),
      onLimited: (project, result) => counted.push(`${project} ${result}`),
    },
    stopping.signal,
  );
  const call = (caller: typeof ANNA, times = 1, { isStream = false, isGone = (): boolean => false } = {}) => {
    for (let at = 0; at < times; at += 1)
      limiter.enter(caller, isStream, { isGone, tellWhy: (reason) => told.push(reason) }).then(
        (turn) => void (began.push(caller.name.slice("token:".length)), open.push(turn)),
        (error: GodwitError) => failed.push(error),
      );
    return vi.advanceTimersByTimeAsync(0);
  };
  return { limiter, projects, stopping, began, failed, counted, told, open, call };
}

test("calls beyond the rate wait, and other projects and the cluster's operators do not", async () => {
  const { began, call, counted, failed } = limited({ callRate: 10 });
  await call(ANNA, 23);
  await call(CARL);
  await call(who("dora", "operator", "viewer:shop"));
  expect(began).toEqual(["anna", "anna", "anna", "carl", "dora"]);
  await vi.advanceTimersByTimeAsync(1_000);
  expect(began).toHaveLength(15);
  await vi.advanceTimersByTimeAsync(1_000);
  expect([began.length, failed]).toEqual([25, []]);
  expect(counted).toEqual(Array.from({ length: 20 }, () => "shop delayed"));
});

test("the names in a project take turns", async () => {
  const { began, call } = limited({ callRate: 1 });
  await call(ANNA, 50);
  await call(BEN, 2);
  await vi.advanceTimersByTimeAsync(5_000);
  expect(began).toEqual(["anna", "anna", "ben", "anna", "ben", "anna"]);
});

test("a long list counts as many calls", async () => {
  const { began, call, limiter } = limited({ callRate: 10 });
  using open = await limiter.enter(ANNA, false, PATIENT);
  open?.charge(weightOf({ containers: Array.from({ length: 4_750 }), text: "x" }));
  await call(BEN);
  await vi.advanceTimersByTimeAsync(1_700);
  expect(began).toEqual([]);
  await vi.advanceTimersByTimeAsync(100);
  expect(began).toEqual(["ben"]);
});

test("open calls that all want to work do so one by one, as the rate pays for their processor time", async () => {
  const { limiter } = limited({ callRate: 10 });
  using open = await limiter.enter(ANNA, true, PATIENT);
  using _ = vi.spyOn(process, "threadCpuUsage").mockReturnValue({ user: 30_000, system: 10_000 });
  const leaving = new AbortController();
  let done = 0;
  const all = Array.from({ length: 4 }, () =>
    withMeter(open, () => inTurn(leaving.signal, () => (done += 1))),
  );
  expect(done).toBe(1);
  await vi.advanceTimersByTimeAsync(950);
  expect(done).toBe(2);
  await vi.advanceTimersByTimeAsync(1_000);
  expect(done).toBe(3);
  leaving.abort();
  expect(await Promise.all(all)).toEqual([1, 2, 3, 4]);
});

test("open streams leave room for calls, and the end of one lets the next begin", async () => {
  const { began, call, counted, open } = limited({ callRate: 0, openStreams: 1 });
  await call(ANNA, 2, { isStream: true });
  await call(BEN);
  expect([began, counted]).toEqual([["anna", "ben"], []]);
  open[0]?.[Symbol.dispose]();
  await vi.advanceTimersByTimeAsync(0);
  expect(began).toEqual(["anna", "ben", "anna"]);
});

test("a call is refused after a minute, with the limit and the remedy", async () => {
  const { call, counted, failed, told } = limited({ openCalls: 2 });
  await call(ANNA, 3);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(failed).toMatchObject([{ code: "exhausted", retryable: true }]);
  expect(failed[0]?.message).toMatch(/^project shop is at its limit of 2 open calls.*set shop --open-calls/);
  expect([told, counted]).toEqual([["project shop is at its limit of 2 open calls"], ["shop refused"]]);
});

test("a name's queue is bounded, and a stop empties it", async () => {
  const { call, failed, stopping } = limited({ callRate: 1 });
  await call(ANNA, 10_002);
  await call(BEN);
  expect(failed.map(({ message }) => message)).toEqual([expect.stringMatching(/1 calls a second.*already/)]);
  stopping.abort(new GodwitError("unavailable", "the API is stopping"));
  await vi.advanceTimersByTimeAsync(0);
  expect([failed.length, vi.getTimerCount()]).toEqual([10_002, 0]);
});

test("a call whose client has left never begins, and a raised limit frees the others", async () => {
  const { began, call, failed, limiter, projects } = limited({ openCalls: 1 });
  let isGone = false;
  await call(ANNA);
  await call(ANNA, 1, { isGone: () => isGone });
  await call(BEN);
  isGone = true;
  projects.set("shop", Project.create({ openCalls: 0 }));
  limiter.review();
  await vi.advanceTimersByTimeAsync(0);
  expect([began, failed.map(({ code }) => code)]).toEqual([["anna", "ben"], ["cancelled"]]);
});

test("somebody in two projects, or in none, is limited without using up a project's calls", async () => {
  const { began, call } = limited({ callRate: 1 });
  await call(who("both", "viewer:shop", "viewer:blog"), 100);
  await call(who("board", "viewer"), 100);
  await call(ANNA);
  await call(CARL);
  expect(began).toHaveLength(11 + 11 + 2);
  expect(began.slice(-2)).toEqual(["anna", "carl"]);
});
