/** Random commands of sleep, for property tests. */

import * as fc from "fast-check";
import { AllocationObserved, AllocationState } from "../../proto/gen/godwit/v1/log.ts";
import { command } from "../state/command.ts";
import { idOf } from "./drive.ts";

const containerId = fc.integer({ min: 1, max: 7 }).map(idOf);

/** These sleepers keep their reservations. Otherwise a wake could overcommit a node, which the tested properties forbid. */
export const sleepCommands = fc.oneof(
  fc.constantFrom(32, 3).map((bytes) => command("sleepSecretSet", { secret: Buffer.alloc(bytes, 1) })),
  fc.record({ containerId, wake: fc.boolean() }).map((request) => command("sleepRequested", request)),
  {
    weight: 3,
    arbitrary: fc.tuple(containerId, fc.nat(2)).map(([id, answeredGeneration]) =>
      command(
        "allocationObserved",
        AllocationObserved.create({
          containerId: id,
          state: AllocationState.ASLEEP,
          sleep: { answeredGeneration, asleep: { diskBytes: 9, lacks: "memory" } },
        }),
      ),
    ),
  },
);
