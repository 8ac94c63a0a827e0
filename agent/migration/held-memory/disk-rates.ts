/** Decides by measured rates whether held memory is faster than a link. Pure. */

/** Pages that were written or read. */
export interface DiskWork {
  readonly bytes: number;
  readonly ms: number;
}

/** In bytes per second, including the cipher. */
export interface DiskRates {
  readonly writing: number;
  readonly reading: number;
}

/** Used until a host has measured its own rates. With them memory is held for links of 1 Gbit/s, but not faster. */
export const ASSUMED_RATES: DiskRates = { writing: 250e6, reading: 400e6 };

/** Less work than this says little about a rate. */
const MIN_BYTES = 16 * 1024 * 1024;
/** Weight of the newest measurement. */
const NEWEST = 0.5;

export const learnt = (rate: number, { bytes, ms }: DiskWork): number =>
  bytes < MIN_BYTES || ms <= 0 ? rate : rate + NEWEST * ((bytes / ms) * 1000 - rate);

/** Recording pays if writing the pages now and reading them later takes less time than sending them back. */
export const isWorthRecording = ({ reading, writing }: DiskRates, linkBytesPerSecond: number): boolean =>
  1 / writing + 1 / reading < 1 / linkBytesPerSecond;

export const isWorthReading = ({ reading }: DiskRates, linkBytesPerSecond: number): boolean =>
  reading > linkBytesPerSecond;
