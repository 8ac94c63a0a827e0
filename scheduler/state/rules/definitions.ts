/** Records in the log the backups of the cluster's definitions. */

import { LONGEST_WORDS, shorten } from "../../../shared/text/shorten.ts";
import type { DefinitionsNoted } from "../../../proto/gen/godwit/v1/log.ts";
import type { Cluster } from "../cluster.ts";
import { type ApplyContext, type Outcome, reject } from "../rejection.ts";

export const definitionsNoted = (
  { state }: Cluster,
  noted: DefinitionsNoted,
  { atMs }: ApplyContext,
): Outcome => {
  if (noted.series === "") return reject("invalid", "no series given");
  const before = state.definitions;
  state.definitions = {
    series: before?.series ?? noted.series,
    error: shorten(noted.error ?? before?.error ?? "", LONGEST_WORDS),
    takenOver: [...new Set([...(before?.takenOver ?? []), ...noted.takenOver])],
    takenOverAtMs: noted.takenOver.length > 0 ? atMs : (before?.takenOverAtMs ?? 0),
  };
  return undefined;
};

export const definitionsWarnings = ({ state }: Cluster): string[] =>
  state.definitions?.error ? [`the last backup of the definitions failed: ${state.definitions.error}`] : [];
