/**
 * Stores each container's load as numbers in shared arrays. There may be a million containers, and objects
 * would take four times the memory. A container keeps its row number for as long as it is in the table.
 */

/** The columns of the table. Most are fields of ContainerLoad, which explains them. */
export const Field = {
  cpuMillis: 0,
  memoryBytes: 1,
  recentCpuMillis: 2,
  watchedMs: 3,
  watchedHereMs: 4,
  residentBytes: 5,
  growthBytesPerSecond: 6,
  comingBytes: 7,
  cpuWait: 8,
  diskWait: 9,
  recentDiskWait: 10,
  diskBytesPerSecond: 11,
  /** The kernel's average of the I/O pressure at the last sample. */
  baseDiskWait: 12,
  /** Counter of read and written bytes at the last sample. */
  baseDiskBytes: 13,
  /** CPU time counter at the last sample, in microseconds. NaN: the next sample only sets the counters. */
  baseUsec: 14,
  /** Number of the node on which the container is counted. */
  node: 15,
  /** Time of the last sample by its host's clock. NaN: not sampled yet. */
  clockMs: 16,
  /** CPU use between the last two samples, divided by the container's weight. */
  recentShare: 17,
} as const;
export type Field = (typeof Field)[keyof typeof Field];

const WIDTH = Object.keys(Field).length;
/** Rows are allocated in chunks of 2^10, because a single array would have to be copied to grow. */
const CHUNK_BITS = 10;
const CHUNK_MASK = (1 << CHUNK_BITS) - 1;

export class LoadTable {
  readonly #rows = new Map<string, number>();
  readonly #ids: string[] = [];
  readonly #free: number[] = [];
  readonly #chunks: Float64Array[] = [];

  find(id: string): number | undefined {
    return this.#rows.get(id);
  }
  idOf(row: number): string {
    return this.#ids[row] ?? "";
  }

  /** Adds a row with all fields 0 except the counter and its time, which are unknown. */
  add(id: string, node: number): number {
    const row = this.#free.pop() ?? this.#ids.length;
    this.#rows.set(id, row);
    this.#ids[row] = id;
    this.#chunks[row >>> CHUNK_BITS] ??= new Float64Array(WIDTH << CHUNK_BITS);
    this.set(row, Field.node, node);
    this.reset(row);
    return row;
  }

  /** Forgets all figures of the row but its node. */
  reset(row: number): void {
    const node = this.get(row, Field.node);
    const from = (row & CHUNK_MASK) * WIDTH;
    this.#chunks[row >>> CHUNK_BITS]?.fill(0, from, from + WIDTH);
    this.set(row, Field.baseUsec, Number.NaN);
    this.set(row, Field.clockMs, Number.NaN);
    this.set(row, Field.node, node);
  }

  remove(row: number): void {
    this.#rows.delete(this.idOf(row));
    this.#ids[row] = "";
    this.#free.push(row);
  }

  get(row: number, field: Field): number {
    return this.#chunks[row >>> CHUNK_BITS]?.[(row & CHUNK_MASK) * WIDTH + field] ?? 0;
  }
  set(row: number, field: Field, value: number): void {
    const chunk = this.#chunks[row >>> CHUNK_BITS];
    if (chunk !== undefined) chunk[(row & CHUNK_MASK) * WIDTH + field] = value;
  }
}
