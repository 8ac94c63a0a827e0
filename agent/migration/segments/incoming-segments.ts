/**
 * Fills a container's shared memory while the container still runs on its source, and hands it to CRIU. The segments end
 * with this agent. If it dies before the container runs here, the container goes back to its source.
 */

import {
  close,
  fchownSync,
  fstatSync,
  openSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  writeFileSync,
} from "node:fs";

import { GodwitError } from "../../../shared/error.ts";
import { RecordKind, SharedSegment } from "../../../proto/gen/godwit/v1/stream.ts";
import { withFilledMemfds, withFilledSystemV } from "../../criu/dump-files/filled-segments.ts";
import type { FilledSegments } from "../../criu/restore-plan.ts";
import { makeMemfd } from "../../native/memfd.ts";
import { makeSystemV, openSystemV, removeSystemV, type SystemVSegment } from "../../native/system-v.ts";
import { withinIpc } from "../../native/within-namespace.ts";
import type { StreamRecord } from "../../stream/records.ts";
import { collect } from "../../stream/record-bodies.ts";
import { MAX_BATCH_BYTES, MAX_SEGMENTS, SegmentsProgram } from "./segments-program.ts";

interface Means {
  /** The program of agent/c/segments. */
  readonly path: string;
  /** The files by which a process joins the container's cgroups. */
  readonly cgroupProcs: readonly string[];
  /** The host's id of the container's root, who must be able to give the segments their owners. */
  readonly rootId: number;
  /** The path of an empty IPC namespace, which the container gets if it has System V segments. */
  readonly ipcNamespace: string;
  readonly signal: AbortSignal;
}

const corrupt = (what: string): GodwitError => new GodwitError("corrupt", `shared memory: ${what}`);

export class IncomingSegments implements Disposable {
  readonly #means: Means;
  /** Descriptors of the segments that are in use, by their inodes on the source. */
  readonly #segments = new Map<number, number>();
  readonly #systemV = new Map<number, SystemVSegment>();
  /** All descriptors stay open until the end, because the filler program may not have used them yet. */
  readonly #opened: number[] = [];
  #program: SegmentsProgram | undefined;

  constructor(means: Means) {
    this.#means = means;
  }

  /** Takes a SEGMENT or a SEGMENT_PAGES record. */
  async take({ body, header }: StreamRecord): Promise<void> {
    const inode = Number(header.name);
    if (!/^\d{1,15}$/.test(header.name)) throw corrupt("a segment has a wrong name");
    if (header.kind === RecordKind.SEGMENT) {
      const segment = SharedSegment.decode(await collect(body));
      if (segment.sizeBytes > 0 && (this.#systemV.get(inode) ?? segment).sizeBytes !== segment.sizeBytes)
        throw corrupt("a System V segment changes its size");
      await this.#order(this.#segments.get(inode) ?? this.#make(inode, segment), 0, segment.sizeBytes);
      if (segment.sizeBytes === 0) this.#drop(inode);
      return;
    }
    if (header.length === 0 || header.length > MAX_BATCH_BYTES) throw corrupt("a record has a wrong length");
    const program = await this.#order(this.#descriptorOf(inode), header.length, 0);
    for await (const piece of body) await program.write(piece);
  }

  #descriptorOf(inode: number): number {
    const descriptor = this.#segments.get(inode);
    if (descriptor === undefined) throw corrupt(`the segment ${inode} did not arrive`);
    return descriptor;
  }

  #make(inode: number, { isSealable, name, sizeBytes, systemVKey }: SharedSegment): number {
    if (this.#opened.length === MAX_SEGMENTS) throw corrupt("there are too many segments");
    const descriptor =
      systemVKey === undefined
        ? makeMemfd(name, isSealable)
        : this.#makeSystemV({ id: inode, key: systemVKey, sizeBytes });
    this.#opened.push(descriptor);
    this.#segments.set(inode, descriptor);
    fchownSync(descriptor, this.#means.rootId, this.#means.rootId);
    return descriptor;
  }

  #makeSystemV(segment: SystemVSegment): number {
    const { ipcNamespace } = this.#means;
    if (readlinkSync(ipcNamespace) === readlinkSync("/proc/self/ns/ipc"))
      throw new GodwitError("internal", "the container has no IPC namespace of its own");
    this.#systemV.set(segment.id, segment);
    return withinIpc(ipcNamespace, () => {
      makeSystemV(segment);
      return openSystemV(segment, "r+");
    });
  }

  #drop(inode: number): void {
    this.#segments.delete(inode);
    if (this.#systemV.delete(inode)) withinIpc(this.#means.ipcNamespace, () => removeSystemV(inode));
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

  /** Makes the dump refer to these segments. Dispose closes their descriptors, so do that after CRIU has begun. */
  handOver(imagesDir: string, inodes: readonly number[]): FilledSegments {
    for (const inode of this.#systemV.keys()) if (!inodes.includes(inode)) this.#drop(inode);
    const memfds = new Map<number, { descriptor: number; sizeBytes: number }>();
    for (const inode of inodes.filter((one) => !this.#systemV.has(one))) {
      const descriptor = this.#descriptorOf(inode);
      memfds.set(inode, { descriptor, sizeBytes: fstatSync(descriptor).size });
    }
    const edit = (name: string, how: (image: Buffer) => Buffer): void =>
      writeFileSync(`${imagesDir}/${name}`, how(readFileSync(`${imagesDir}/${name}`)));
    if (memfds.size > 0) edit("memfd.img", (image) => withFilledMemfds(image, memfds));
    const filled = { memfds: Array.from(memfds.values(), ({ descriptor }) => descriptor) };
    if (this.#systemV.size === 0) return filled;
    const name = readdirSync(imagesDir).find((one) => one.startsWith("ipcns-shm-"));
    if (name === undefined) throw corrupt("the dump has no System V segments");
    edit(name, (image) => withFilledSystemV(image, this.#systemV));
    const ipcNamespace = openSync(this.#means.ipcNamespace, "r");
    this.#opened.push(ipcNamespace);
    return { ...filled, ipcNamespace };
  }

  [Symbol.dispose](): void {
    this.#program?.[Symbol.dispose]();
    // Close asynchronously, because freeing gigabytes would block the agent.
    for (const descriptor of this.#opened.splice(0)) close(descriptor, () => undefined);
  }
}
