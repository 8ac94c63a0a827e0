/** The settings of a new cluster. Clusters of earlier versions keep their behaviour until an operator sets these. */

import { USUAL_DEADLINE_SECONDS } from "../../../proto/contract/leaving.ts";
import { ANY_CERTIFICATE } from "../../../proto/contract/rights.ts";
import { Binding } from "../../../proto/gen/godwit/v1/access.ts";
import type { Command } from "../../../proto/gen/godwit/v1/log.ts";
import { command } from "../../state/command.ts";
import { RECOMMENDED_LIMITS } from "../../state/rules/limits.ts";
import { SHORT_LEASE_MS } from "../../../proto/contract/lease.ts";

export const initialSettings = (): Command[] => [
  command("defaultLimitsSet", { limits: { ...RECOMMENDED_LIMITS } }),
  command("connectivitySet", { isolation: true, entry: undefined }),
  command("bindingSet", { binding: Binding.create({ subject: ANY_CERTIFICATE }) }),
  command("shutdownDrainSet", { deadlineSeconds: USUAL_DEADLINE_SECONDS }),
  command("leaseSet", { leaseMs: SHORT_LEASE_MS }),
];
