/** Draws the requests of seeds that have all features at once. */

import { JobSpec } from "../../../proto/gen/godwit/v1/job.ts";
import { MigrationPolicy } from "../../../proto/gen/godwit/v1/spec.ts";
import { DRAWS } from "../requests.ts";
import { silent } from "../silent.ts";
import { SLEEP_DRAWS } from "../sleep/events.ts";
import { hasSharers, storageDrawsOf } from "../storage/requests.ts";

const scaled = (draws: typeof DRAWS, factor: number, suffix: string): typeof DRAWS =>
  Object.fromEntries(
    Object.entries(draws).map(([name, [weight, draw]]) => [`${name} ${suffix}`, [weight * factor, draw]]),
  );

export const allDrawsOf = (seed: number): typeof DRAWS => ({
  ...scaled(DRAWS, 0.3, "of any kind"),
  ...scaled(SLEEP_DRAWS, hasSharers(seed) ? 1 : 0.2, "beside the rest"),
  ...storageDrawsOf(seed),
  job: [
    2,
    (asked, { random }) => {
      const name = random.pick(["migrate", "report"]);
      if (name in asked.state().jobs) return silent(({ jobs }) => jobs.run(name));
      // A shared volume keeps it from being saved, so a shutdown stops it.
      const volumes = random.chance(0.7)
        ? [{ name: "work", path: "/work", sizeBytes: 2 ** 26, shared: true }]
        : [];
      const migration = random.pick([MigrationPolicy.LIVE, MigrationPolicy.NEVER]);
      const spec = JobSpec.fromPartial({
        name,
        retries: random.below(3),
        template: { image: "redis", migration, volumes },
      });
      return silent(({ jobs }) => jobs.apply([{ spec }]));
    },
  ],
  pause: [
    1,
    (asked, from) => {
      const id = from.random.maybe(Object.keys(asked.state().containers));
      return id === undefined
        ? undefined
        : silent(({ containers }) => containers.setPaused(id, from.random.chance(0.7)));
    },
  ],
  lease: [
    0.3,
    (_, { random }) => {
      const leaseMs = random.pick([6_000, 15_000]);
      return silent(({ failover }) => failover.setLease(leaseMs));
    },
  ],
});
