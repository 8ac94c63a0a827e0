/** Random commands about jobs, for property tests. */

import * as fc from "fast-check";
import { JobSpec, Overlap } from "../../proto/gen/godwit/v1/job.ts";
import type { Command } from "../../proto/gen/godwit/v1/log.ts";
import { command } from "../state/command.ts";
import { idOf } from "./drive.ts";
import { digestOf } from "./sample.ts";

const name = fc.constant("task");
const small = fc.nat(2);
const containerId = fc.integer({ min: 1, max: 7 }).map(idOf);
const overlap = fc.constantFrom(Overlap.SKIP, Overlap.REPLACE, Overlap.ALLOW);
const template = fc
  .constantFrom("1", "2")
  .map((V) => ({ image: "redis", imageDigest: digestOf("a"), env: { V } }));

/** All job commands count as one choice, so that they do not crowd out the other commands. */
export const jobCommands: fc.Arbitrary<Command> = fc.oneof(
  fc
    .tuple(fc.record({ name, overlap, retries: small, template }), small)
    .map(([spec, expectedVersion]) =>
      command("jobsApplied", { jobs: [{ spec: JobSpec.create(spec), expectedVersion }] }),
    ),
  fc.record({ name, id: containerId }).map((value) => command("jobRunRequested", value)),
  fc
    .record({ name, version: small, dueAtMs: fc.nat(), lateMs: small })
    .map((value) => command("jobDue", value)),
  fc.record({ name, run: small, containerId }).map((value) => command("jobAttemptCreated", value)),
  fc
    .tuple(
      fc.constantFrom("jobAttemptTimedOut", "jobAttemptEnded", "jobOutputKept"),
      fc.record({ name, containerId }),
    )
    .map(([kind, value]) => command(kind, { ...value, output: { bytes: 1, offset: 0, lost: "" } })),
  fc
    .tuple(fc.constantFrom("jobRunGivenUp", "jobStopRequested"), fc.record({ name, run: small }))
    .map(([kind, value]) => command(kind, { ...value, reason: "stuck" })),
  small.map((version) => command("jobScheduleRewritten", { name: "task", version, schedule: "@daily" })),
  fc.record({ name, suspended: fc.boolean() }).map((value) => command("jobSuspended", value)),
  fc
    .tuple(fc.constantFrom("jobRemoveRequested", "jobRemoved"), name)
    .map(([kind, name]) => command(kind, { name })),
  small.map((revision) => command("serviceCleared", { name: "web", revision })),
);
