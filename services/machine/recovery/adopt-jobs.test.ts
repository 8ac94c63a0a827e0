import { expect, test } from "vitest";

import { State } from "../../../proto/gen/godwit/v1/log.ts";
import { planJobs } from "../../../scheduler/plan/jobs.ts";
import { clusterOf } from "../../../scheduler/state/cluster.ts";
import { JobWorld } from "../../../scheduler/testing/job-world.ts";
import { adoptJobs } from "./adopt-jobs.ts";

const HOUR = 3_600_000;
const copyOf = ({ cluster }: JobWorld): State => State.decode(State.encode(cluster.state).finish());

test("a restored job neither repeats what may have run nor runs beside a newer container", () => {
  const world = new JobWorld();
  world.applyJob("once", { retries: 3 });
  world.applyJob("hourly", { schedule: "@hourly" });
  world.settle();
  const backup = copyOf(world);
  world.exit("once-run1", 0);
  world.settle(HOUR);
  world.exit("hourly-run1", 0);
  world.settle(HOUR);

  const state = { ...structuredClone(backup), containers: copyOf(world).containers };
  for (const container of Object.values(state.containers)) container.job = undefined;
  const nowMs = 2.5 * HOUR;
  const copies = new Map(Object.keys(state.containers).map((id) => [id, {}]));
  const notes: string[] = [];
  adoptJobs(state, backup, { copies, nowMs }, notes);

  expect(notes).toEqual(["run 1 of job once is not continued, because it may have ended since the backup"]);
  expect(state.jobs["hourly"]?.runs).toMatchObject([{ number: 2, endedAtMs: 0 }]);
  const planned = planJobs(clusterOf(state), { nowMs, leaderSinceMs: nowMs }, () => expect.unreachable());
  expect(planned.map(({ command }) => command?.$case)).toEqual(["jobOutputKept"]);
});
