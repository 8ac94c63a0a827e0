/**
 * Names the snapshots of a volume, and decides which of them are sent and kept. Pure.
 *
 * A name is "NUMBER.TIME.KIND[.LABEL]" and the same on every host, so names alone tell what two hosts have in common.
 * Users' snapshots have a label. The others are marks: states from which the next round of a move or of the
 * replication sends the differences.
 */

export type SnapshotKind = "user" | "move" | "replica";

const NAME = /^(\d{12})\.(\d{13})\.(?:(move|replica)|user\.([a-z0-9-]{1,63}))$/;

export const isSnapshotName = (name: string): boolean => NAME.test(name);

export function describe(name: string): { number: number; atMs: number; kind: SnapshotKind; label: string } {
  const [, number, atMs, kind = "user", label = ""] = NAME.exec(name) ?? [];
  return { number: Number(number), atMs: Number(atMs), kind: kind as SnapshotKind, label };
}

/** Returns a name that sorts after `newest`, whatever the hosts' clocks say. */
export function nextName(newest: string | undefined, nowMs: number, kind: SnapshotKind, label = ""): string {
  const number = newest === undefined ? 1 : describe(newest).number + 1;
  return [String(number).padStart(12, "0"), String(nowMs).padStart(13, "0"), kind, label]
    .filter(Boolean)
    .join(".");
}

export interface RoundPlan {
  /** A snapshot without a parent is sent whole. */
  readonly sends: readonly { readonly name: string; readonly parent: string | undefined }[];
  /** The snapshots that the other host keeps afterwards. */
  readonly kept: readonly string[];
}

/**
 * Plans a round that brings the other host to the state `mark`. A move takes the marks of the replication along, so
 * that the replica need not be copied again.
 *
 * @param ours oldest first
 */
export function planRound(ours: readonly string[], theirs: ReadonlySet<string>, mark: string): RoundPlan {
  const isWanted = (name: string): boolean => {
    const { kind } = describe(name);
    return kind === "user" || (kind === "replica" && describe(mark).kind === "move");
  };
  const kept = [...ours.filter((name) => name < mark && isWanted(name)), mark];
  const common = ours.filter((name) => theirs.has(name));
  const sends = kept
    .filter((name) => !theirs.has(name))
    .map((name) => {
      const parent = common.findLast((one) => one < name) ?? common[0];
      common.push(name);
      common.sort();
      return { name, parent };
    });
  return { sends, kept };
}

/** Marks of moves make a way back cheap. They are kept this long, like the copies that they belong to. */
export const SPARE_MS = 86_400_000;
const MOST_MOVE_MARKS = 2;
/** A replica that is further behind than this may cost a nearly full volume its last room. */
const BEHIND_MS = 60_000;

/**
 * Returns the marks to delete while nothing is being sent. Each holds on to the data that was overwritten since.
 * @param ours oldest first
 */
export function outdatedMarks(
  ours: readonly string[],
  { hasReplica, isNearlyFull, nowMs }: { hasReplica: boolean; isNearlyFull: boolean; nowMs: number },
): string[] {
  const ofMoves = ours.filter((name) => describe(name).kind === "move").slice(-MOST_MOVE_MARKS);
  return ours.filter((name) => {
    const { atMs, kind } = describe(name);
    if (kind === "move") return isNearlyFull || nowMs - atMs > SPARE_MS || !ofMoves.includes(name);
    return kind === "replica" && (!hasReplica || (isNearlyFull && nowMs - atMs > BEHIND_MS));
  });
}
