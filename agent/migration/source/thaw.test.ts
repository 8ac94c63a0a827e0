import { expect, test } from "vitest";

import type { ContainerRecord } from "../../model/record.ts";
import type { ContainerRuntime } from "../../runtime/runtime.ts";
import { thaw } from "./thaw.ts";

const STEPS = ["holdOutput", "processes", "reattachOutput", "plugIn", "limitCpu", "pinTo"];
const FROZEN = { spec: {}, status: { kind: "frozen", init: { pid: 0 } } } as ContainerRecord;

function runtimeThatFails(broken: string): { runtime: ContainerRuntime; calls: string[] } {
  const calls: string[] = [];
  const call = (name: string) => (): never[] => {
    calls.push(name);
    if (name === broken) throw new Error(`no ${name}`);
    return [];
  };
  const runtime = {
    holdOutput: call("holdOutput"),
    reattachOutput: async () => call("reattachOutput")(),
    plug: async () => ({ plugIn: call("plugIn") }),
    cgroup: {
      canPin: true,
      processes: call("processes"),
      limitCpu: call("limitCpu"),
      pinTo: call("pinTo"),
      thaw: call("thaw"),
    },
  } as unknown as ContainerRuntime;
  return { runtime, calls };
}

test.each(STEPS)(
  "a container is thawed although %s fails, and its status says what is left",
  async (broken) => {
    const { calls, runtime } = runtimeThatFails(broken);
    expect(await thaw(runtime, FROZEN)).toMatchObject({
      kind: "running",
      unfinished: expect.stringContaining(`no ${broken}`),
    });
    expect(calls).toEqual([...STEPS, "thaw"]);
  },
);

test("no failure lets a container run that is paused or belongs to another host", async () => {
  const { calls, runtime } = runtimeThatFails("reattachOutput");
  expect(await thaw(runtime, FROZEN, { isWanted: () => false })).toBeUndefined();
  expect(calls).not.toContain("plugIn");
  await thaw(runtime, { ...FROZEN, paused: true });
  expect(calls).not.toContain("thaw");
});
