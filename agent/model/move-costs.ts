/** Learns the costs of moves on this host from those that it has made. No I/O. */

import {
  expectedCost,
  firstGuess,
  isLearnedCost,
  learn,
  type LearnedCost,
  type Prior,
  usual,
} from "./learned-cost.ts";

/** The length of a blackout depends on these sizes of the container. */
export interface MoveSize {
  readonly memoryBytes: number;
  readonly processes: number;
  /** Threads of all processes together. Here and in the next two fields, 0 or undefined means not known. */
  readonly threads?: number;
  /** Number of TCP sockets. */
  readonly connections?: number;
  /** Open descriptors of all processes together. */
  readonly descriptors?: number;
  /** Files and folders in the writable layer and the tmpfs mounts. */
  readonly files?: number;
  /** The number of files that the freeze has to scan, because no journal tells which have changed. */
  readonly scannedFiles?: number;
  readonly volumes?: number;
  /** Memory that the freeze has to read and compare because the kernel does not tell whether it was written. */
  readonly comparedBytes?: number;
  /** Shared memory that is copied ahead. It is not a part of `memoryBytes`. */
  readonly sharedBytes?: number;
  /** Finding the changes in shared memory during the freeze takes as long as hashing this many bytes. */
  readonly hashedBytes?: number;
}

/** The time for the first copy of a container's files and volumes depends on these sizes. */
export interface StoredSize extends Pick<MoveSize, "files" | "volumes"> {
  readonly filesystemBytes: number;
  readonly compressedFileBytes?: number;
  /** These count the files in the volumes of each file system. */
  readonly btrfsFiles?: number;
  readonly xfsFiles?: number;
  /** See `slowdownOf`. It is 1 by default. */
  readonly slowdown?: number;
}

const MEGABYTE = 1e6;
/**
 * A container with less memory than this gets all of it before it runs: filling it in on demand would take as
 * long.
 */
export const FILL_LATER_FROM_BYTES = 48 * 1024 * 1024;

/**
 * The pager fills in a page separately for each process that shares it, so a restored container can need more
 * memory. An increase up to this factor, plus SHARED_BYTES, does no harm.
 */
const SHARED_TIMES = 1.1;
const SHARED_BYTES = 16 * 1024 * 1024;

/**
 * Whether the processes share little memory.
 *
 * @param ownMemoryBytes size of the memory when shared pages count once; 0 means not known
 */
export const sharesLittle = (memoryBytes: number, ownMemoryBytes: number): boolean =>
  ownMemoryBytes === 0 || memoryBytes <= ownMemoryBytes * SHARED_TIMES + SHARED_BYTES;

export type FilledLater = "everything" | "nothing" | "unshared";

/**
 * Says which memory may be put in place while a restored container already runs.
 * @param sharedBytes shared memory that is in place already, and is a part of `ownMemoryBytes`
 */
export function filledLater(memoryBytes: number, ownMemoryBytes = 0, sharedBytes = 0): FilledLater {
  if (memoryBytes < FILL_LATER_FROM_BYTES) return "nothing";
  return sharesLittle(memoryBytes + sharedBytes, ownMemoryBytes) ? "everything" : "unshared";
}

const isFilledLater = ({ memoryBytes }: MoveSize): boolean => filledLater(memoryBytes) !== "nothing";

/**
 * Milliseconds from the freeze to the arrival of the last byte, without the time that changed pages
 * take on the link, and without its delay.
 */
const DEPARTURE_PRIOR: Prior = [
  { weight: 50, deviation: 55 },
  { weight: 6, deviation: 4 }, // each further process
  { weight: 0.02, deviation: 0.06 }, // each MB
  { weight: 1, deviation: 1 }, // each MB that has changed
  { weight: 0.5, deviation: 0.3 }, // each further thread of a process
  { weight: 0.12, deviation: 0.1 }, // each TCP socket
  { weight: 0.04, deviation: 0.05 }, // each descriptor
  { weight: 10, deviation: 15 }, // the agent's first time
  { weight: 0.008, deviation: 0.005 }, // each file that is scanned
  { weight: 0.4, deviation: 0.2 }, // each MB that is compared
  { weight: 0.08, deviation: 0.08 }, // each MB that is hashed
  { weight: 25, deviation: 25 }, // each volume
];
/** Milliseconds from the last byte to the first instruction, including the switch but not its round trip. */
const ARRIVAL_PRIOR: Prior = [
  { weight: 50, deviation: 55 },
  { weight: 5, deviation: 4 },
  { weight: 0.015, deviation: 0.04 }, // each MB that is filled in later
  { weight: 0.9, deviation: 0.6 }, // each MB that is put in place first
  { weight: 0.4, deviation: 0.3 }, // each further thread of a process
  { weight: 0.06, deviation: 0.1 }, // each TCP socket
  { weight: 0.03, deviation: 0.05 }, // each descriptor
  { weight: 10, deviation: 15 }, // the agent's first time
  { weight: 15, deviation: 15 }, // each volume
];
/** Milliseconds for a round over memory that has not changed. */
const SCAN_PRIOR: Prior = [
  { weight: 5, deviation: 20 },
  { weight: 0.15, deviation: 0.2 }, // each MB
];
/** Milliseconds that the hosts need for the first copy of files and volumes, if the link keeps up. */
const FILES_PRIOR: Prior = [
  { weight: 30, deviation: 40 },
  { weight: 150, deviation: 150 }, // each volume
  { weight: 6, deviation: 3 }, // each MB
  { weight: 0.08, deviation: 0.05 }, // each file outside volumes
  { weight: 0.25, deviation: 0.2 }, // each file on btrfs
  { weight: 0.005, deviation: 0.05 }, // each file on XFS
];
/** Milliseconds that a move takes before its first byte and after its last one. */
const OVERHEAD_PRIOR: Prior = [{ weight: 700, deviation: 500 }];

/** The learned costs that a host stores, each with its prior. */
export const PRIORS = {
  departure: DEPARTURE_PRIOR,
  arrival: ARRIVAL_PRIOR,
  scan: SCAN_PRIOR,
  files: FILES_PRIOR,
  overhead: OVERHEAD_PRIOR,
} as const;

/** Assumed rate of memory through hashing, compression and one NATS server, until it has been measured. */
const UNMEASURED_BYTES_PER_SECOND = 200e6;
/** Weight of the newest measurement in the average rate of a link. */
const NEWEST = 0.5;
const MAX_PEERS = 256;

export interface MoveCosts {
  readonly departure: LearnedCost;
  readonly arrival: LearnedCost;
  readonly scan: LearnedCost;
  readonly files: LearnedCost;
  readonly overhead: LearnedCost;
  /**
   * Rate of memory copied to each peer, in bytes per second before compression; the least recently used peer
   * comes first.
   */
  readonly peers: readonly (readonly [node: string, bytesPerSecond: number])[];
  /**
   * Whether the agent has sent a container since it started, and whether it has received one. The first time
   * takes a little longer, because Node has not optimized that code yet. Neither is stored.
   */
  readonly hasSent: boolean;
  readonly hasReceived: boolean;
}

export const startingCosts = (): MoveCosts => ({
  departure: firstGuess(DEPARTURE_PRIOR),
  arrival: firstGuess(ARRIVAL_PRIOR),
  scan: firstGuess(SCAN_PRIOR),
  files: firstGuess(FILES_PRIOR),
  overhead: firstGuess(OVERHEAD_PRIOR),
  peers: [],
  hasSent: false,
  hasReceived: false,
});

const contents = ({ processes, threads = 0, connections = 0, descriptors = 0 }: MoveSize): number[] => [
  Math.max(0, threads - processes),
  connections,
  descriptors,
];
const departureMeasures = (costs: MoveCosts, size: MoveSize, changedBytes: number): number[] => [
  1,
  Math.max(0, size.processes - 1),
  size.memoryBytes / MEGABYTE,
  changedBytes / MEGABYTE,
  ...contents(size),
  costs.hasSent ? 0 : 1,
  size.scannedFiles ?? 0,
  (size.comparedBytes ?? 0) / MEGABYTE,
  (size.hashedBytes ?? 0) / MEGABYTE,
  size.volumes ?? 0,
];
const arrivalMeasures = (costs: MoveCosts, size: MoveSize): number[] => {
  const megabytes = size.memoryBytes / MEGABYTE;
  return [
    1,
    Math.max(0, size.processes - 1),
    isFilledLater(size) ? megabytes : 0,
    isFilledLater(size) ? 0 : megabytes,
    ...contents(size),
    costs.hasReceived ? 0 : 1,
    size.volumes ?? 0,
  ];
};

/** Milliseconds from the freeze to the arrival of the last byte, over a link without delay and with this rate for memory. */
export const departureMs = (
  costs: MoveCosts,
  size: MoveSize,
  changedBytes: number,
  bytesPerSecond: number,
): number =>
  expectedCost(costs.departure, departureMeasures(costs, size, changedBytes)) +
  (changedBytes / bytesPerSecond) * 1000;

export const arrivalMs = (costs: MoveCosts, size: MoveSize): number =>
  expectedCost(costs.arrival, arrivalMeasures(costs, size));

export const scanMs = (costs: MoveCosts, memoryBytes: number): number =>
  expectedCost(costs.scan, [1, memoryBytes / MEGABYTE]);

const filesMeasures = ({
  btrfsFiles = 0,
  files = 0,
  filesystemBytes,
  slowdown = 1,
  volumes = 0,
  xfsFiles = 0,
}: StoredSize): number[] =>
  [1, volumes, filesystemBytes / MEGABYTE, files, btrfsFiles, xfsFiles].map((measure) => measure * slowdown);

export const filesMs = (costs: MoveCosts, size: StoredSize): number =>
  expectedCost(costs.files, filesMeasures(size));

/**
 * Returns the factor by which busy containers slow a copy down. A copy uses two cores, and on a saturated host
 * the kernel gives the agent as much time as all containers together.
 */
export const slowdownOf = (busyCores: number, cores: number): number =>
  1 / Math.max(1 / 2, Math.min(1, (cores - busyCores) / Math.min(2, cores)));

/** A link's rate was most likely measured on a quiet host. A busy one copies memory no faster than it would copy files. */
export function rateWhenBusy(costs: MoveCosts, bytesPerSecond: number, slowdown = 1): number {
  const megabyteMs = filesMs(costs, { filesystemBytes: MEGABYTE }) - filesMs(costs, { filesystemBytes: 0 });
  return Math.min(bytesPerSecond, Math.max(bytesPerSecond, (1000 * MEGABYTE) / megabyteMs) / slowdown);
}

/** Shorter copies are not learned from: they mostly measure load, and a drain has enough of them to skew the costs. */
const MEASURES_FILES_MS = 150;

export function learnFiles(costs: MoveCosts, size: StoredSize, measuredMs: number): MoveCosts {
  if (filesMs(startingCosts(), { ...size, slowdown: 1 }) < MEASURES_FILES_MS) return costs;
  return { ...costs, files: learn(costs.files, filesMeasures(size), measuredMs, FILES_PRIOR) };
}

export const overheadMs = (costs: MoveCosts): number => expectedCost(costs.overhead, [1]);

export const bytesPerSecondTo = (costs: MoveCosts, peer: string): number | undefined =>
  costs.peers.find(([node]) => node === peer)?.[1];

/**
 * The rate to assume for a peer to which nothing was moved yet: that of a probe of the link, but at most
 * UNMEASURED_BYTES_PER_SECOND.
 */
export const unmeasuredRate = (probedBytesPerSecond: number | undefined, compressedShare: number): number =>
  Math.min(UNMEASURED_BYTES_PER_SECOND, (probedBytesPerSecond ?? Infinity) / Math.max(0.05, compressedShare));

/** Applies a bandwidth limit. `bandwidth` counts bytes on the wire; 0 means no limit. */
export const cappedRate = (bytesPerSecond: number, bandwidth: number, compressedShare: number): number =>
  bandwidth === 0 ? bytesPerSecond : Math.min(bytesPerSecond, bandwidth / Math.max(0.05, compressedShare));

export const learnDeparture = (
  costs: MoveCosts,
  size: MoveSize,
  changedBytes: number,
  bytesPerSecond: number,
  measuredMs: number,
): MoveCosts => ({
  ...costs,
  hasSent: true,
  departure: learn(
    costs.departure,
    departureMeasures(costs, size, changedBytes),
    Math.max(0, measuredMs - (changedBytes / bytesPerSecond) * 1000),
    DEPARTURE_PRIOR,
  ),
});

export const learnArrival = (costs: MoveCosts, size: MoveSize, measuredMs: number): MoveCosts => ({
  ...costs,
  hasReceived: true,
  arrival: learn(costs.arrival, arrivalMeasures(costs, size), Math.max(0, measuredMs), ARRIVAL_PRIOR),
});

/** Smaller scans are not learned from: their time is mostly waiting, which would add seconds to a forecast for gigabytes. */
const MEASURES_SCAN_BYTES = 64e6;

export const learnScan = (costs: MoveCosts, memoryBytes: number, measuredMs: number): MoveCosts =>
  memoryBytes < MEASURES_SCAN_BYTES
    ? costs
    : { ...costs, scan: learn(costs.scan, [1, memoryBytes / MEGABYTE], Math.max(0, measuredMs), SCAN_PRIOR) };

export const learnOverhead = (costs: MoveCosts, measuredMs: number): MoveCosts => ({
  ...costs,
  overhead: learn(costs.overhead, [1], Math.max(0, measuredMs), OVERHEAD_PRIOR),
});

/** Returns the costs of a blackout without what a short busy spell of the host has added to them. */
export const usualCosts = (costs: MoveCosts): MoveCosts => ({
  ...costs,
  departure: usual(costs.departure),
  arrival: usual(costs.arrival),
});

export function learnRate(costs: MoveCosts, peer: string, bytesPerSecond: number): MoveCosts {
  if (!Number.isFinite(bytesPerSecond) || bytesPerSecond <= 0) return costs;
  const before = bytesPerSecondTo(costs, peer);
  const smoothed = before === undefined ? bytesPerSecond : before + NEWEST * (bytesPerSecond - before);
  const others = costs.peers.filter(([node]) => node !== peer);
  return { ...costs, peers: [...others, [peer, smoothed] as const].slice(-MAX_PEERS) };
}

export const encodeCosts = ({ departure, arrival, scan, files, overhead, peers }: MoveCosts): string =>
  JSON.stringify({ departure, arrival, scan, files, overhead, peers });

/** Reads stored costs. Parts that are damaged start anew from their priors. */
export function decodeCosts(text: string): MoveCosts {
  let parsed: Partial<Record<keyof MoveCosts, unknown>>;
  try {
    parsed = (JSON.parse(text) ?? {}) as typeof parsed;
  } catch {
    return startingCosts();
  }
  const kept = (key: keyof typeof PRIORS): LearnedCost => {
    const value = parsed[key];
    return isLearnedCost(value, PRIORS[key]) ? value : firstGuess(PRIORS[key]);
  };
  const peers = Array.isArray(parsed.peers) ? (parsed.peers as unknown[]) : [];
  return {
    ...startingCosts(),
    departure: kept("departure"),
    arrival: kept("arrival"),
    scan: kept("scan"),
    files: kept("files"),
    overhead: kept("overhead"),
    peers: peers.filter(isPeer).slice(-MAX_PEERS),
  };
}

const isPeer = (value: unknown): value is readonly [string, number] =>
  Array.isArray(value) &&
  typeof value[0] === "string" &&
  Number.isFinite(value[1]) &&
  (value[1] as number) > 0;
