/** Makes the trace of a blackout from what both hosts have reported. Pure. */

import { shorten } from "../../shared/text/shorten.ts";
import type { MigrationReport } from "../../proto/gen/godwit/v1/agent.ts";
import type { MigrationFinished } from "../../proto/gen/godwit/v1/log.ts";
import type { BlackoutStep } from "../../proto/gen/godwit/v1/spec.ts";
import type { MigrationSeen } from "./observed-cluster.ts";

/** The trace goes into the log, so a host must not be able to make it large. */
const MAX_STEPS = 24;
const LONGEST_NAME = 64;

const stepsOf = (report: MigrationReport | undefined): BlackoutStep[] =>
  (report?.steps?.list ?? []).slice(0, MAX_STEPS).map(({ ms, name }) => ({
    name: shorten(name, LONGEST_NAME),
    ms: ms > 0 && Number.isFinite(ms) ? ms : 0,
  }));

/** There is none unless both hosts have their part. */
export const traceOf = (seen: MigrationSeen | undefined): Pick<MigrationFinished, "trace"> => {
  const [source, target] = [stepsOf(seen?.source), stepsOf(seen?.target)];
  return source.length > 0 && target.length > 0 ? { trace: { source, target } } : {};
};
