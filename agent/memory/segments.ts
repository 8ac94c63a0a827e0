/** Finds and opens the segments of shared memory of processes: anonymous ones, mapped memfds, and those of System V. */

import { closeSync, fstatSync, openSync, readlinkSync, readSync } from "node:fs";

import { orUndefined } from "../../shared/or-undefined.ts";
import { ANONYMOUS_SEGMENT } from "../model/address-space.ts";
import { PAGE_BYTES } from "../model/page-size.ts";
import { BLOCK_BYTES, nextData } from "../native/files.ts";
import { O_PATH } from "../../shared/linux/kernel-constants.ts";
import { makeMemfd, needsSealing } from "../native/memfd.ts";
import { linesOf } from "../../shared/linux/proc.ts";
import { listSystemV, openSystemV, type SystemVSegment } from "../native/system-v.ts";
import { withinIpc } from "../native/within-namespace.ts";
import type { Pages } from "./page-runs.ts";
import { openAtOnce } from "../native/read-inside.ts";

/** Matches a shared memfd or anonymous mapping in /proc/PID/maps. System V segments have other names. */
const SHARED = /^0*([0-9a-f]+)-0*([0-9a-f]+) ...s (\S+) 00:([0-9a-f]{2}) (\d+) +\/(?:memfd:|dev\/zero )/;
const NAME = /^(?:\/memfd:(.*)|(\/dev\/zero)) \(deleted\)$/s;
/** Smaller System V segments are left to CRIU. PostgreSQL has one of 56 bytes, and counts who has attached it. */
const MIN_SYSTEM_V_BYTES = 64 * 1024;

let device: number | undefined;

/** Returns the device of the kernel's own tmpfs, which has all segments. */
function segmentsDevice(): number {
  if (device !== undefined) return device;
  const probe = makeMemfd(Buffer.alloc(0), false);
  device = fstatSync(probe).dev;
  closeSync(probe);
  return device;
}

export interface SegmentMapping {
  readonly inode: number;
  readonly start: number;
  readonly end: number;
  /** The offset of `start` in the segment. */
  readonly offset: number;
}

/** Returns undefined if the process has no mappings at all, because its main thread has ended. */
export function segmentMappings(pid: number): SegmentMapping[] | undefined {
  let found: SegmentMapping[] | undefined;
  for (const lines of linesOf(`/proc/${pid}/maps`))
    for (const line of lines) {
      if (line !== "") found ??= [];
      const [start = 0, end = 0, offset = 0, minor] =
        SHARED.exec(line)
          ?.slice(1, 5)
          .map((hex) => parseInt(hex, 16)) ?? [];
      if (minor === segmentsDevice()) found?.push({ inode: Number(line.split(" ")[4]), start, end, offset });
    }
  return found;
}

export interface FoundSegment {
  /** How often the processes map this segment; 0 for a System V segment. */
  mappings: number;
  readonly systemV?: SystemVSegment;
  /** Returns undefined if the segment is gone. */
  open(): Segment | undefined;
}

/** Returns the segments by inode number. A System V segment's inode number is its id. */
export function findSegments(pids: readonly number[]): Map<number, FoundSegment> {
  const found = findSystemV(pids);
  for (const pid of new Set(pids))
    for (const { end, inode, start } of segmentMappings(pid) ?? []) {
      const path = `/proc/${pid}/map_files/${start.toString(16)}-${end.toString(16)}`;
      const segment = found.get(inode) ?? { mappings: 0, open: () => openMapped(inode, path) };
      segment.mappings += 1;
      found.set(inode, segment);
    }
  return found;
}

/** The processes of a container share one IPC namespace. */
export function findSystemV(pids: readonly number[]): Map<number, FoundSegment> {
  for (const pid of pids) {
    const namespace = `/proc/${pid}/ns/ipc`;
    // These fail if the process has ended, or has removed the segment.
    const all = orUndefined(() => withinIpc(namespace, listSystemV));
    if (all === undefined) continue;
    const open = (one: SystemVSegment): Segment | undefined =>
      orUndefined(() =>
        checked(
          withinIpc(namespace, () => openSystemV(one, "r")),
          one.id,
          Buffer.alloc(0),
        ),
      );
    const large = all.filter(({ sizeBytes }) => sizeBytes >= MIN_SYSTEM_V_BYTES);
    return new Map(large.map((one) => [one.id, { mappings: 0, systemV: one, open: () => open(one) }]));
  }
  return new Map();
}

function openMapped(inode: number, path: string): Segment | undefined {
  // This fails if the process has ended, or has unmapped or leased the segment.
  return orUndefined(() => {
    using opened = new DisposableStack();
    // Use O_PATH first: by now a device or a file on shared storage may be mapped there, and opening those can hang.
    const link = `/proc/self/fd/${opened.adopt(openSync(path, O_PATH), closeSync)}`;
    const [, ofMemfd, anonymous] = NAME.exec(readlinkSync(link, "latin1")) ?? [];
    const name = ofMemfd ?? anonymous;
    return name === undefined ? undefined : checked(openAtOnce(link), inode, Buffer.from(name, "latin1"));
  });
}

/** Segments of huge pages lie on another device. */
function checked(descriptor: number, inode: number, name: Buffer): Segment | undefined {
  const { dev, ino } = fstatSync(descriptor);
  if (dev === segmentsDevice() && ino === inode) return new Segment(descriptor, name);
  closeSync(descriptor);
  return undefined;
}

export class Segment implements Disposable {
  readonly descriptor: number;
  /** The name for memfd_create. */
  readonly name: Buffer;

  constructor(descriptor: number, name: Buffer) {
    this.descriptor = descriptor;
    this.name = name;
  }

  /** Whether the memfd must allow sealing. CRIU restores the seals themselves. */
  get isSealable(): boolean {
    return needsSealing(this.descriptor);
  }

  /** No process has a descriptor of such a segment, so only those that inherit a mapping can write to it. */
  get isAnonymous(): boolean {
    return this.name.toString() === ANONYMOUS_SEGMENT;
  }

  get sizeBytes(): number {
    return fstatSync(this.descriptor).size;
  }

  /** The size without holes. */
  get heldBytes(): number {
    return fstatSync(this.descriptor).blocks * BLOCK_BYTES;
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
