/** Losses of state, which the verification and the holder must each find. */

import type { Correction } from "../../../agent/criu/changes.ts";
import type { Rewritten } from "../../sim/plant.ts";

const without = (correction: Correction): Rewritten["rewrites"] => [
  {
    file: "agent/criu/changes.ts",
    line: "!without.includes(name)",
    instead: `!without.includes(name) && name !== "${correction}"`,
  },
];
const skipping = (line: string): Rewritten["rewrites"] => [
  { file: "agent/criu/settings/apply-settings.ts", line, instead: "false" },
];

/** Each names the kind of state in which it shows. */
export const LOSSES: readonly (Rewritten & { readonly kind: string })[] = [
  { name: "lock", what: "A POSIX lock on a mapped file is lost", kind: "locks", rewrites: without("locks") },
  {
    name: "personality",
    what: "A personality is lost",
    kind: "personalities",
    rewrites: without("personalities"),
  },
  {
    name: "terminal",
    what: "A child loses its controlling terminal",
    kind: "terminals",
    rewrites: without("terminals"),
  },
  {
    name: "seal",
    what: "Memory loses its seal and its protection key",
    kind: "protections",
    rewrites: without("protections"),
  },
  {
    name: "io-priority",
    what: "An I/O priority is lost",
    kind: "settings",
    rewrites: skipping("ioPriority !== undefined"),
  },
  {
    name: "timer-slack",
    what: "A timer slack is lost",
    kind: "settings",
    rewrites: skipping("timerSlackNs !== undefined"),
  },
];
