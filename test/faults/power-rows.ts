/** The rows of the fault matrix in which a host is switched off and on again. Pure. */

import { PowerPhase } from "../../proto/gen/godwit/v1/power.ts";
import type { Misbehaviour } from "../e2e/power-cluster.ts";
import type { When } from "./points.ts";

/** The point of the entry that begins each phase. A new phase does not compile until it is named here. */
export const POWER_ENTRIES: Readonly<Record<PowerPhase, string>> = {
  [PowerPhase.EMPTYING]: "entry emptying",
  [PowerPhase.STOPPING]: "entry stopping",
  [PowerPhase.OFF]: "entry off",
  [PowerPhase.STILL_ON]: "entry still on",
  [PowerPhase.STARTING]: "entry starting",
  [PowerPhase.STILL_OFF]: "entry still off",
  [PowerPhase.UNSPECIFIED]: "entry on",
};

export interface PowerRow {
  readonly kind: "power";
  readonly leader?: { readonly point: string; readonly when: When; readonly fault: "kill" | "pause" };
  readonly command?: { readonly action: "on" | "off"; readonly how: Misbehaviour };
}

/** These entries are written only after a command has failed. */
const AFTER_FAILURE: Readonly<Record<string, PowerRow["command"]>> = {
  [POWER_ENTRIES[PowerPhase.STILL_ON]]: { action: "off", how: "fails" },
  [POWER_ENTRIES[PowerPhase.STILL_OFF]]: { action: "on", how: "fails" },
};

export const POWER_ROWS: readonly PowerRow[] = [
  ...[...Object.values(POWER_ENTRIES), "command off", "command on"].flatMap((point) =>
    (["before", "after"] as const).map((when): PowerRow => {
      const command = AFTER_FAILURE[point];
      return { kind: "power", leader: { point, when, fault: "kill" }, ...(command && { command }) };
    }),
  ),
  { kind: "power", leader: { point: "command off", when: "before", fault: "pause" } },
  ...(["off", "on"] as const).flatMap((action) =>
    (["fails", "hangs", "is ignored"] as const).map((how): PowerRow => ({
      kind: "power",
      command: { action, how },
    })),
  ),
];

export const powerRowName = ({ command, leader }: PowerRow): string =>
  leader === undefined
    ? `power: command ${command?.action} ${command?.how}`
    : `power, ${leader.when} ${leader.point}: ${leader.fault} scheduler`;
