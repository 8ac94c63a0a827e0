/**
 * Fills a container's shared memory while the container still runs on its source, and hands it to CRIU. The segments end
 * with this agent. If it dies before the container runs here, the container goes back to its source.
 */

import { close, fchownSync, fstatSync, readFileSync, writeFileSync } from "node:fs";

import { GodwitError } from "../../../proto/contract/error.ts";
import { RecordKind, SharedSegment } from "../../../proto/gen/godwit/v1/stream.ts";
import { withFilledSegments } from "../../criu/dump-files/filled-segments.ts";
import { makeMemfd } from "../../native/memfd.ts";
import type { StreamRecord } from "../../stream/records.ts";
import { collect } from "../files/record-bodies.ts";
import { MOST_SEGMENTS, SegmentsProgram } from "./segments-program.ts";

interface Means {
  /** The program of deploy/segments/segments.c. */
  readonly path: string;
  /** The files by which a process joins the container's cgroups. */
  readonly cgroupProcs: readonly string[];
  /** The host's id of the container's root, who must be able to give the segments their owners. */
  readonly rootId: number;
  readonly signal: AbortSignal;
}

const MOST_BATCH_BYTES = 512 * 1024;
const corrupt = (what: string): GodwitError => new GodwitError("corrupt", `shared memory: ${what}`);

export class IncomingSegments implements Disposable {
  readonly #means: Means;
  /** Descriptors of the segments that are in use, by their inodes on the source. */
  readonly #segments = new Map<number, number>();
  /** All descriptors stay open until the end, because the program may not have come to them yet. */
  readonly #opened: number[] = [];
  #program: SegmentsProgram | undefined;

  constructor(means: Means) {
    this.#means = means;
  }

  /** Takes a SEGMENT or a SEGMENT_PAGES record. */
  async take({ body, header }: StreamRecord): Promise<void> {
    const inode = Number(header.name);
    if (header.kind === RecordKind.SEGMENT) {
      const segment = SharedSegment.decode(await collect(body));
      await this.#order(this.#segments.get(inode) ?? this.#make(inode, segment), 0, segment.sizeBytes);
      if (segment.sizeBytes === 0) this.#segments.delete(inode);
      return;
    }
    if (header.length === 0 || header.length > MOST_BATCH_BYTES) throw corrupt("a record has a wrong length");
    const program = await this.#order(this.#descriptorOf(inode), header.length, 0);
    for await (const piece of body) await program.write(piece);
  }

  #descriptorOf(inode: number): number {
    const descriptor = this.#segments.get(inode);
    if (descriptor === undefined) throw corrupt(`the segment ${inode} did not arrive`);
    return descriptor;
  }

  #make(inode: number, { isSealable, name }: SharedSegment): number {
    if (this.#opened.length === MOST_SEGMENTS) throw corrupt("there are too many segments");
    const descriptor = makeMemfd(name, isSealable);
    this.#opened.push(descriptor);
    this.#segments.set(inode, descriptor);
    fchownSync(descriptor, this.#means.rootId, this.#means.rootId);
    return descriptor;
  }

  async #order(descriptor: number, length: number, sizeBytes: number): Promise<SegmentsProgram> {
    if (this.#program === undefined) {
      const { cgroupProcs, path, signal } = this.#means;
      const { pid } = (this.#program = new SegmentsProgram(path, "fill", signal));
      if (pid !== undefined) for (const file of cgroupProcs) writeFileSync(file, String(pid));
    }
    const order = Buffer.alloc(16);
    order.writeUInt32LE(descriptor, 0);
    order.writeUInt32LE(length, 4);
    order.writeBigUInt64LE(BigInt(sizeBytes), 8);
    await this.#program.write(order);
    return this.#program;
  }

  /** Resolves when all pages are in place, and the program has left the container's cgroups. */
  async complete(): Promise<void> {
    await this.#program?.finish();
  }

  /** Makes the dump name these segments. Returns their descriptors, which must stay open until CRIU has begun. */
  handOver(imagesDir: string, inodes: readonly number[]): number[] {
    const filled = new Map(
      inodes.map((inode) => {
        const descriptor = this.#descriptorOf(inode);
        return [inode, { descriptor, sizeBytes: fstatSync(descriptor).size }];
      }),
    );
    const path = `${imagesDir}/memfd.img`;
    writeFileSync(path, withFilledSegments(readFileSync(path), filled));
    return Array.from(filled.values(), ({ descriptor }) => descriptor);
  }

  [Symbol.dispose](): void {
    this.#program?.[Symbol.dispose]();
    // Freeing gigabytes would block the agent.
    for (const descriptor of this.#opened.splice(0)) close(descriptor, () => undefined);
  }
}
