import { pino } from "pino";
import { expect, test } from "vitest";

import { type Inspected, Inspector } from "./inspector.ts";
import { WatchedPaths } from "../../criu/watches.ts";

const container = (id: string, pids: () => readonly number[]): Inspected => ({
  id,
  initPid: process.pid,
  pids,
  watchedPaths: new WatchedPaths(),
});

function inspecting(...containers: Inspected[]): Inspector {
  const inspector = new Inspector({
    containers: () => containers,
    changed: () => undefined,
    logger: pino({ level: "silent" }),
  });
  inspector.start();
  return inspector;
}

test("a container that cannot be inspected does not prevent the inspection of others", async () => {
  await using inspector = inspecting(
    container("bad", () => {
      throw new Error("nothing can be read of it");
    }),
    container("good", () => [process.pid]),
  );
  await expect.poll(() => inspector.findings("good", process.pid)).toMatchObject({ partial: false });
  expect(inspector.findings("bad", process.pid)).toMatchObject({ blockers: [], partial: true });
});

test("an inspection that has had to wait does not put off the next one", async () => {
  await using inspector = inspecting(
    container("slow", () => {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 700);
      throw new Error("it has waited in vain");
    }),
    container("next", () => [process.pid]),
  );
  await expect.poll(() => inspector.findings("next", process.pid), { timeout: 15_000 }).toBeDefined();
}, 20_000);
