/** The results of a series of moves. */

import type { LoadWindow } from "./load-client.ts";

/**
 * One move, as the client noticed it and as the tool reports it. Times that the tool does not report are
 * missing.
 */
export interface MoveSample {
  readonly stallMs: number;
  /** True if the connection was kept and every answer was right. */
  readonly isIntact: boolean;
  readonly error: string;
  readonly blackoutMs?: number;
  /** Forecast made before the move. */
  readonly predictedBlackoutMs?: number;
  readonly totalMs: number;
  readonly memoryBytes?: number;
  readonly sentBytes: number;
  readonly mode?: string;
  readonly rounds?: number;
  /** Godwit's phases, or for a baseline its two commands. */
  readonly phasesMs: Readonly<Record<string, number>>;
  /** The steps of Godwit's trace. */
  readonly steps?: readonly { readonly side: string; readonly name: string; readonly ms: number }[];
  readonly requests: number;
  readonly writtenBytes: number;
}

export type Method = "godwit-auto" | "godwit-checkpoint" | "runc" | "podman";

export const KINDS = ["processes", "threads", "connections", "pairs", "files", "services"] as const;

/** A container has many things of this kind. Processes divide its memory, and the client talks to one of them. */
export interface Crowd {
  readonly kind: (typeof KINDS)[number];
  readonly count: number;
}

/** Consecutive moves of one container with one method. */
export interface Series extends SeriesPlan {
  readonly method: Method;
  readonly samples: readonly MoveSample[];
  /** Moves that were refused because of the budget. They are not among the samples. */
  readonly refused?: number;
  /** Why the series failed or ended early. */
  readonly note: string;
}

export interface SeriesPlan {
  readonly sizeMegabytes: number;
  /** Undefined means a real redis, and "services" a guest with systemd. Any other kind runs crowded.py. */
  readonly crowd: Crowd | undefined;
  readonly writeMegabytesPerSecond: number;
  readonly rounds: number;
  /** Blackout budget of each of Godwit's moves; 0 means none. */
  readonly budgetMs: number;
  /** Moves at the start that are not counted, because they fetch images and fill caches. */
  readonly warmups: number;
}

export const seen = (window: LoadWindow): Pick<MoveSample, "stallMs" | "isIntact" | "error"> => ({
  stallMs: window.longestMs,
  isIntact: window.intact,
  error: window.error,
});

export const titleOf = ({ crowd, sizeMegabytes, writeMegabytesPerSecond: rate }: SeriesPlan): string =>
  [
    !crowd && "redis",
    sizeMegabytes === 0 ? "empty" : `${sizeMegabytes} MB`,
    rate > 0 && `${rate} MB/s of writes`,
    crowd && `${crowd.kind}: ${crowd.count}`,
  ]
    .filter(Boolean)
    .join(", ");
