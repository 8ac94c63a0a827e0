/** Forecasts the cost of a move: it simulates each round with the same stop rule as the move itself. No I/O. */

import { withCrowd } from "./crowd-size.ts";
import { DirtyCurve, type DirtySample } from "./dirty-curve.ts";
import {
  departureMs,
  filesMs,
  type MoveCosts,
  type MoveSize,
  overheadMs,
  scanMs,
  type StoredSize,
} from "./move-costs.ts";
import { PAGE_BYTES } from "./page-size.ts";
import {
  type CopiedRound,
  type CopyDecision,
  decideAfterRound,
  HOT_AFTER_MS,
  WORTH_A_PASS_BYTES,
} from "./freeze-rule.ts";
import { BLACKOUT_TRIPS, COPY_TRIPS, ORDER_TRIPS, POSTCOPY_TRIPS, slowStartMs } from "./round-trips.ts";

/** Upper limit for simulated rounds; the stop rule always ends a move earlier. */
const MAX_ROUNDS = 100;
/** The first round is simulated in this many steps. */
const SLICES = 32;
/** On a saturated host, each process adds this much to every round, so a busy database's last round never becomes short. */
const BUSY_PROCESS_MS = 20;
/** Files outside volumes are counted before their copy, scanned after it and then deleted, which adds this share to it. */
const AROUND_COPY = 0.3;
/** If files keep changing, the steps "catch up" and "settle" each end with one more round. */
const CLOSING_ROUNDS = 2;
/** A post-copy sends about this much for each process in its freeze, after compression: the pages that a restore needs. */
const POSTCOPY_DUMP_BYTES = 100_000;

/** Measurements of a running container. */
export interface MoveSubject extends StoredSize {
  /** Pages of the container's own memory, zero pages included. */
  readonly memoryPages: number;
  readonly processes: number;
  /** The estimated number of siblings among them. Absent if the move will not take a crowd aside. */
  readonly siblings?: number;
  /** See MoveSize. */
  readonly threads?: number;
  readonly connections?: number;
  readonly descriptors?: number;
  readonly scannedFiles?: number;
  readonly comparedBytes?: number;
  readonly hashedBytes?: number;
  /** The part of `memoryPages` that is shared memory. */
  readonly sharedPages?: number;
  readonly logBytes?: number;
  /** The size of the volumes that the target has a replica of. They are not part of `filesystemBytes`. */
  readonly replicatedBytes?: number;
  /** The rate at which it writes to files. */
  readonly writtenBytesPerSecond?: number;
  readonly dirty: readonly DirtySample[];
  /** Compressed size of the memory as a share of its size, from 0 to 1. */
  readonly compressedShare: number;
}

/** The measurements that each part of a container adds to. */
export type Amounts = Partial<Omit<MoveSubject, "dirty" | "compressedShare">>;

export function sumOf(parts: readonly Amounts[]): Omit<MoveSubject, "dirty" | "compressedShare"> {
  const sum: Record<string, number> = {};
  for (const [name, amount] of parts.flatMap((part) => Object.entries(part)))
    sum[name] = (sum[name] ?? 0) + amount;
  return { memoryPages: 0, processes: 0, filesystemBytes: 0, ...sum };
}

export interface MoveToForecast {
  readonly subject: MoveSubject;
  /** Costs that the source host has learned. */
  readonly costs: MoveCosts;
  /** Milliseconds from the last byte to the first instruction, as the target expects them. */
  readonly arrivalMs: number;
  /** Round-trip time between the two hosts. */
  readonly roundTripMs?: number;
  /** Rate at which the source gets memory to the target, in bytes before compression. */
  readonly bytesPerSecond: number;
  /** The same rate during the freeze, when the bandwidth cap is lifted. Defaults to `bytesPerSecond`. */
  readonly frozenBytesPerSecond?: number;
  /** The link carries this many compressed bytes. Defaults to `bytesPerSecond`. */
  readonly linkBytesPerSecond?: number;
  /**
   * "precopy" copies in rounds while the container runs, "stop-and-copy" only while it is frozen. With
   * "postcopy", memory follows when the container runs on the target.
   */
  readonly mode: "precopy" | "stop-and-copy" | "postcopy";
  readonly budgetMs: number;
  readonly canThrottle: boolean;
  /** Milliseconds that the verification adds to the blackout, if the move is verified. */
  readonly verifyMs?: number;
}

export interface Forecast {
  /** Includes the last round, in which the container is frozen. */
  readonly rounds: number;
  readonly blackoutMs: number;
  readonly totalMs: number;
  readonly memoryBytes: number;
  /** Memory and files, before compression. */
  readonly copiedBytes: number;
  readonly sentBytes: number;
  readonly dirtyBytesPerSecond: number;
  readonly cpuPercent: number;
  /** Whether the move would exceed its blackout budget. */
  readonly isRefused: boolean;
}

/** Cost of a freeze as the stop rule needs it: without changed pages, and for each changed page. */
export interface FreezeCosts {
  readonly standstillMs: number;
  readonly pageMs: number;
}

type Measured = Omit<MoveSubject, "dirty" | "filesystemBytes" | "compressedShare">;

export const sizeOf = (subject: Measured): MoveSize =>
  subject.siblings === undefined ? wholeSizeOf(subject) : withCrowd(wholeSizeOf(subject), subject.siblings);

const wholeSizeOf = (subject: Measured): MoveSize => ({
  memoryBytes: Math.max(0, subject.memoryPages - (subject.sharedPages ?? 0)) * PAGE_BYTES,
  sharedBytes: (subject.sharedPages ?? 0) * PAGE_BYTES,
  processes: subject.processes,
  threads: subject.threads ?? 0,
  connections: subject.connections ?? 0,
  descriptors: subject.descriptors ?? 0,
  files: subject.files ?? 0,
  scannedFiles: subject.scannedFiles ?? 0,
  volumes: subject.volumes ?? 0,
  comparedBytes: subject.comparedBytes ?? 0,
  hashedBytes: subject.hashedBytes ?? 0,
});

export function freezeCosts(
  size: MoveSize,
  {
    costs,
    arrivalMs,
    bytesPerSecond,
    roundTripMs = 0,
    verifyMs = 0,
  }: Pick<MoveToForecast, "costs" | "arrivalMs" | "bytesPerSecond" | "roundTripMs" | "verifyMs">,
): FreezeCosts {
  const standstill = departureMs(costs, size, 0, bytesPerSecond);
  return {
    standstillMs: standstill + BLACKOUT_TRIPS * roundTripMs + arrivalMs + verifyMs,
    pageMs: (departureMs(costs, size, 1000 * PAGE_BYTES, bytesPerSecond) - standstill) / 1000,
  };
}

/**
 * Milliseconds that a verification adds to a blackout: both hosts read everything, one after the other. This is not
 * learnt. It depends most on whether the files are in the kernel's page cache.
 */
export function verificationMs(subject: MoveSubject): number {
  const {
    btrfsFiles = 0,
    files = 0,
    filesystemBytes,
    memoryPages,
    replicatedBytes = 0,
    xfsFiles = 0,
  } = subject;
  const megabytes = (memoryPages * PAGE_BYTES + filesystemBytes + replicatedBytes) / 1e6;
  return 50 + 3 * megabytes + 30 * sizeOf(subject).processes + 0.3 * (files + btrfsFiles + xfsFiles);
}

const onLink = (size: StoredSize): number => size.compressedFileBytes ?? size.filesystemBytes;

/** Returns the time that the link alone needs for the files and volumes. */
export const linkMs = (size: StoredSize, linkBytesPerSecond: number): number =>
  (onLink(size) / linkBytesPerSecond) * 1000;

/** The hosts and the link work at the same time, so the slower of them sets the pace. */
export const firstCopyMs = (costs: MoveCosts, size: StoredSize, linkBytesPerSecond: number): number =>
  Math.max(filesMs(costs, size), linkMs(size, linkBytesPerSecond));

const aroundCopyMs = (costs: MoveCosts, size: StoredSize): number =>
  AROUND_COPY * (filesMs(costs, size) - filesMs(costs, { ...size, files: 0 }));

/** Simulates the passes in which files and volumes catch up with what the container writes during the copy. */
class FilePasses {
  bytes = 0;
  ms = 0;
  readonly #terms: MoveToForecast;
  #behindBytes = 0;

  constructor(terms: MoveToForecast) {
    this.#terms = terms;
  }

  /** Lets the container write for this long. */
  run(ms: number): void {
    this.#behindBytes += ((this.#terms.subject.writtenBytesPerSecond ?? 0) * ms) / 1000;
  }

  /** Makes a pass if one is due, and returns its time. */
  catchUp(): number {
    const { bytesPerSecond, costs, linkBytesPerSecond = bytesPerSecond, subject } = this.#terms;
    const { filesystemBytes: allBytes, slowdown = 1, volumes = 0 } = subject;
    // The rate counts each write to the same place, but a pass sends that place once.
    const filesystemBytes = Math.min(this.#behindBytes, allBytes);
    if (filesystemBytes <= WORTH_A_PASS_BYTES) return 0;
    const compressedFileBytes = (onLink(subject) * filesystemBytes) / allBytes;
    const ms = firstCopyMs(
      costs,
      { filesystemBytes, compressedFileBytes, slowdown, volumes },
      linkBytesPerSecond,
    );
    this.bytes += filesystemBytes;
    this.ms += ms;
    this.#behindBytes = 0;
    this.run(ms);
    return ms;
  }
}

/**
 * Returns the time that TCP's slow start adds to the first copy of memory. A pre-copy has that behind it when it freezes the
 * container, and the other modes have not.
 */
export function firstMemoryDelayMs(terms: MoveToForecast): number {
  const { bytesPerSecond, linkBytesPerSecond = bytesPerSecond, mode, roundTripMs = 0, subject } = terms;
  const memoryBytes = subject.memoryPages * PAGE_BYTES * subject.compressedShare;
  const bytes =
    mode === "postcopy" ? Math.min(memoryBytes, POSTCOPY_DUMP_BYTES * subject.processes) : memoryBytes;
  return slowStartMs(bytes, linkBytesPerSecond, roundTripMs);
}

export function forecastMove(terms: MoveToForecast): Forecast {
  const { subject, costs, bytesPerSecond, budgetMs, roundTripMs = 0 } = terms;
  const { memoryPages, dirty } = subject;
  const memoryBytes = memoryPages * PAGE_BYTES;
  const storedBytes = subject.filesystemBytes + (subject.logBytes ?? 0);
  const curve = new DirtyCurve(dirty, memoryPages);
  const freeze = freezeCosts(sizeOf(subject), {
    ...terms,
    bytesPerSecond: terms.frozenBytesPerSecond ?? bytesPerSecond,
  });
  const rounds: CopiedRound[] = [];
  const lookingMs = BUSY_PROCESS_MS * subject.processes * ((subject.slowdown ?? 1) - 1);
  const firstFilesMs = firstCopyMs(costs, subject, terms.linkBytesPerSecond ?? bytesPerSecond);
  const passes = new FilePasses(terms);
  passes.run(firstFilesMs);
  let cpuPercent = 100;
  const isPostcopy = terms.mode === "postcopy";
  const frozenDelayMs =
    terms.mode === "precopy"
      ? 0
      : firstMemoryDelayMs(terms) + (isPostcopy ? POSTCOPY_TRIPS * roundTripMs : 0);
  let decision: CopyDecision = {
    kind: "freeze",
    expectedMs: freeze.standstillMs + frozenDelayMs + (isPostcopy ? 0 : memoryPages * freeze.pageMs),
  };
  if (terms.mode === "precopy") {
    const decide = (): CopyDecision =>
      decideAfterRound({ rounds, curve, budgetMs, canThrottle: terms.canThrottle, ...freeze });
    for (decision = decide(); rounds.length < MAX_ROUNDS; decision = decide()) {
      if (decision.kind === "freeze" || decision.kind === "refuse") break;
      if (decision.kind === "throttle") cpuPercent = decision.cpuPercent;
      const before = rounds.at(-1);
      const hotPages = before === undefined ? hotPagesOf(subject, curve, bytesPerSecond) : 0;
      const changedPages =
        before === undefined
          ? memoryPages - hotPages
          : curve.pagesAfter(((before.tookMs + passes.catchUp()) * (before.cpuPercent ?? 100)) / 100);
      const delayMs = roundTripMs + (before === undefined ? firstMemoryDelayMs(terms) : 0);
      const tookMs =
        scanMs(costs, memoryBytes) +
        lookingMs +
        delayMs +
        ((changedPages * PAGE_BYTES) / bytesPerSecond) * 1000;
      rounds.push({ pages: memoryPages, changedPages, hotPages, tookMs, cpuPercent });
      passes.run((tookMs * cpuPercent) / 100);
    }
  }
  passes.catchUp();
  const last = rounds.at(-1);
  const closingMs = passes.bytes > 0 && rounds.length > 1 ? CLOSING_ROUNDS * (last?.tookMs ?? 0) : 0;
  const unsentPages = isPostcopy ? 0 : memoryPages;
  const frozenPages =
    last === undefined ? unsentPages : curve.pagesAfter((last.tookMs * (last.cpuPercent ?? 100)) / 100);
  const blackoutMs = freeze.standstillMs + frozenDelayMs + frozenPages * freeze.pageMs;
  const followingPages = isPostcopy ? memoryPages : 0;
  const copiedPages = rounds.reduce((sum, round) => sum + round.changedPages, frozenPages + followingPages);
  return {
    rounds: rounds.length + 1,
    blackoutMs,
    totalMs:
      overheadMs(costs) +
      (ORDER_TRIPS + COPY_TRIPS) * roundTripMs +
      aroundCopyMs(costs, subject) +
      firstFilesMs +
      passes.ms +
      closingMs +
      (((subject.logBytes ?? 0) + followingPages * PAGE_BYTES) / bytesPerSecond) * 1000 +
      rounds.reduce((sum, round) => sum + round.tookMs, blackoutMs),
    memoryBytes,
    copiedBytes: Math.round(copiedPages * PAGE_BYTES + storedBytes + passes.bytes),
    sentBytes: Math.round(
      copiedPages * PAGE_BYTES * subject.compressedShare +
        onLink(subject) * (1 + passes.bytes / (subject.filesystemBytes || 1)) +
        (subject.logBytes ?? 0),
    ),
    dirtyBytesPerSecond: curve.pagesAfter(1_000) * PAGE_BYTES,
    cpuPercent,
    isRefused: decision.kind === "refuse" || (budgetMs > 0 && blackoutMs > budgetMs),
  };
}

/** Estimates the pages that the first round leaves out, if writes are spread evenly over the private memory. */
function hotPagesOf(
  { memoryPages, sharedPages = 0 }: MoveSubject,
  curve: DirtyCurve,
  bytesPerSecond: number,
): number {
  const slicePages = Math.max(0, memoryPages - sharedPages) / SLICES;
  let hotPages = 0;
  for (let slice = 0; slice < SLICES; slice += 1) {
    const elapsedMs = (((slice * slicePages - hotPages) * PAGE_BYTES) / bytesPerSecond) * 1000;
    if (elapsedMs >= HOT_AFTER_MS) hotPages += (slicePages * curve.pagesAfter(elapsedMs)) / memoryPages;
  }
  return hotPages;
}

/** The refusal as shown to an operator; `what` begins the sentence. */
export const budgetRefusal = (what: string, neededMs: number, budgetMs: number): string =>
  `${what}: it would be frozen for about ${Math.ceil(neededMs)} ms, but its blackout budget is ${budgetMs} ms; ` +
  `allow more with --blackout-budget, or try again when the container and the hosts have less to do`;
