/** Builds log commands without the nested form of the generated types. */

import type { Command } from "../../proto/gen/godwit/v1/log.ts";

type Variant = NonNullable<Command["command"]>;
export type CommandName = Variant["$case"];
export type ValueOf<C extends CommandName> = Extract<Variant, { $case: C }>["value"];

/** Example: `command("migrationSwitched", { id })` */
export const command = <C extends CommandName>($case: C, value: ValueOf<C>): Command => ({
  command: { $case, value } as Variant,
});

/** Longest reason in a log command, in characters. Some reasons come from agents. */
export const LONGEST_REASON = 1_024;
