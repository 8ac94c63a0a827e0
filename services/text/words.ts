/** Translates between enums and the short words that people and scripts see. Pure. */

import { MigrationMode } from "../../proto/gen/godwit/v1/spec.ts";
import { namer, parser } from "../../proto/settings/words.ts";

const MODES = {
  auto: MigrationMode.AUTO,
  cold: MigrationMode.COLD,
  checkpoint: MigrationMode.CHECKPOINT,
  precopy: MigrationMode.PRECOPY,
  postcopy: MigrationMode.POSTCOPY,
} as const;
export const parseMode = parser<MigrationMode>("migration mode", MODES);
export const modeWord = namer<MigrationMode>(MODES, "auto");

/** Formats a time as RFC 3339; 0 means that the time has not come, and gives null. */
export const timeOrNull = (ms: number): string | null => (ms === 0 ? null : new Date(ms).toISOString());
export const textOrNull = (text: string): string | null => (text === "" ? null : text);
export const dash = (text: string): string => (text === "" ? "-" : text);

/** Names the mode of a move for people. In JSON, a sleeper's move has the mode "checkpoint". */
export const howWord = (move: {
  readonly mode: MigrationMode;
  readonly asleep?: boolean | undefined;
}): string => (move.asleep === true ? "asleep" : modeWord(move.mode));
