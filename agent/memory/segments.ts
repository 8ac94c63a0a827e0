/** Finds and opens the segments that processes have mapped shared: anonymous shared memory, and memfds. */

import { closeSync, fstatSync, openSync, readlinkSync, readSync } from "node:fs";

import { PAGE_BYTES } from "../model/page-size.ts";
import { nextData } from "../native/files.ts";
import { O_PATH } from "../native/kernel-constants.ts";
import { makeMemfd, sealsOf } from "../native/memfd.ts";
import { linesOf } from "../native/proc.ts";
import type { Pages } from "./page-runs.ts";

/** A line of /proc/PID/maps, for a shared mapping on a device without a disk. */
const SHARED = /^0*([0-9a-f]+)-0*([0-9a-f]+) ...s \S+ 00:([0-9a-f]{2}) (\d+) /;
/** System V segments lie on the same device, and have other names. */
const NAME = /^(?:\/memfd:(.*)|(\/dev\/zero)) \(deleted\)$/s;

let device: number | undefined;

/** Returns the device of the kernel's own tmpfs, which has all segments. */
function segmentsDevice(): number {
  if (device !== undefined) return device;
  const probe = makeMemfd(Buffer.alloc(0), false);
  device = fstatSync(probe).dev;
  closeSync(probe);
  return device;
}

/** Returns a path to each segment, by its inode. */
export function segmentPaths(pids: Iterable<number>): Map<number, string> {
  const paths = new Map<number, string>();
  for (const pid of new Set(pids))
    for (const lines of linesOf(`/proc/${pid}/maps`))
      for (const line of lines) {
        const [, start, end, minor = "", inode] = SHARED.exec(line) ?? [];
        if (parseInt(minor, 16) === segmentsDevice() && !paths.has(Number(inode)))
          paths.set(Number(inode), `/proc/${pid}/map_files/${start}-${end}`);
      }
  return paths;
}

export class Segment implements Disposable {
  readonly descriptor: number;
  /** The name for memfd_create. */
  readonly name: Buffer;
  readonly #seals: ReturnType<typeof sealsOf>;

  private constructor(descriptor: number, name: Buffer) {
    this.descriptor = descriptor;
    this.name = name;
    this.#seals = sealsOf(descriptor);
  }

  /** Returns undefined if the path no longer leads to that segment, or if it is one of System V. */
  static open(inode: number, path: string): Segment | undefined {
    using opened = new DisposableStack();
    try {
      // The process may have mapped a device or a file on shared storage there by now, and opening those can hang.
      const link = `/proc/self/fd/${opened.adopt(openSync(path, O_PATH), closeSync)}`;
      const [, ofMemfd, anonymous] = NAME.exec(readlinkSync(link, "latin1")) ?? [];
      const name = ofMemfd ?? anonymous;
      if (name === undefined) return undefined;
      const segment = new Segment(openSync(link, "r"), Buffer.from(name, "latin1"));
      const { dev, ino } = fstatSync(segment.descriptor);
      if (dev === segmentsDevice() && ino === inode) return segment;
      opened.use(segment);
    } catch {
      // The process has ended, or has unmapped it.
    }
    return undefined;
  }

  get isSealable(): boolean {
    return this.#seals === "sealable";
  }

  /**
   * The size, if the segment can be copied ahead of the dump, and otherwise 0. Only CRIU can put seals back, and the
   * bytes behind the end of a last page.
   */
  get copyableBytes(): number {
    const { size } = fstatSync(this.descriptor);
    const isPlain = this.#seals !== "sealed" && sealsOf(this.descriptor) === this.#seals;
    return isPlain && size % PAGE_BYTES === 0 ? size : 0;
  }

  /** Yields the pages that exist. Their addresses are offsets. */
  *runs(): Generator<Pages> {
    for (
      let data = nextData(this.descriptor, 0);
      data !== undefined;
      data = nextData(this.descriptor, data.offset + data.length)
    )
      yield { address: data.offset, pages: Math.ceil(data.length / PAGE_BYTES) };
  }

  /** Returns how many whole pages it has read. */
  readPages(buffer: Buffer, at: number, offset: number, pages: number): number {
    return Math.floor(readSync(this.descriptor, buffer, at, pages * PAGE_BYTES, offset) / PAGE_BYTES);
  }

  [Symbol.dispose](): void {
    closeSync(this.descriptor);
  }
}
