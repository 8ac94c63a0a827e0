/** Receives a container from a migration's stream: its files, its log and its dump. */

import { closeSync, openSync, writeSync } from "node:fs";

import { GodwitError } from "../../../shared/error.ts";
import { CheckpointDescription, Digests, RecordKind } from "../../../proto/gen/godwit/v1/stream.ts";
import { MAX_LIST_BYTES } from "../../runtime/container/cache-warming.ts";
import { belongsToImage } from "../admission/sent-files.ts";
import type { LazyPages } from "../../pager/lazy-pages.ts";
import type { ContainerRuntime } from "../../runtime/runtime.ts";
import type { HeldPages } from "../held-memory/held-pages.ts";
import { applyDeletions, applyLayer } from "../../runtime/layer/apply.ts";
import { decodePaths } from "../../runtime/layer/paths.ts";
import { UnsyncedFiles } from "../../runtime/layer/unsynced.ts";
import type { ContainerRecord } from "../../model/record.ts";
import { filledLater } from "../../model/move-costs.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { LogImport } from "../../shim/log-store.ts";
import type { StreamRecord } from "../../stream/records.ts";
import { pagesOfSiblings, readCrowdNote } from "../crowd/crowd-note.ts";
import { LAST_ROUND } from "../pages/page-run.ts";
import { PageStore } from "./page-store.ts";
import { collect, joinedBodies } from "../../stream/record-bodies.ts";
import type { VolumeReceiver } from "../../volumes/volume-receiver.ts";
import type { IncomingSegments } from "../segments/incoming-segments.ts";
import { treesOf } from "../files/trees.ts";

interface ReceiveOptions {
  readonly record: Pick<ContainerRecord, "spec">;
  readonly runtime: ContainerRuntime;
  readonly lazyPages: LazyPages;
  readonly held: HeldPages | undefined;
  readonly isPostcopy: boolean;
  readonly volumes?: VolumeReceiver;
  readonly segments?: IncomingSegments | undefined;
  /** Lists the pages of a sleeper, whose stream has none. Its log is here already. */
  readonly saved?: PageStore["finish"];
}

export interface ReceiveEvents {
  readonly begun?: () => void;
  /** Called when the container has been frozen on its source host. */
  readonly frozen?: () => void;
  /** Called when the container sends nothing from there any more. */
  readonly unplugged?: () => void;
  /** Called for each packet that reached the source after the freeze. */
  readonly packet?: (packet: Buffer, isReceived: boolean) => void;
  /** Called when all files of the container are here. Only the dump is still to come. */
  readonly filesComplete?: () => void;
}

export interface Received {
  readonly description: CheckpointDescription;
  /** Present if the copy is to be verified. */
  readonly digests?: Digests | undefined;
  /** Present if the memory is left to the pager. */
  readonly pager?: LazyPages | undefined;
  /** This has the shared memory that came ahead of the dump. */
  readonly segments?: IncomingSegments | undefined;
  readonly processes?: number;
  /** When the stream's last record came, by performance.now(). */
  readonly receivedAt: number;
  /** Resolves when the container's files are on the disk. The switch waits for that. */
  readonly synced?: Promise<void>;
}

/** Writes the received records to the writable layer, the log and the dump folder. */
export async function receiveStream(
  { record, runtime, lazyPages, held, isPostcopy, volumes, segments, saved }: ReceiveOptions,
  records: AsyncIterable<StreamRecord>,
  signal: AbortSignal,
  events: ReceiveEvents = {},
): Promise<Received> {
  let lazy = false;
  let processes = 1;
  let receivedAt = 0;
  let description: CheckpointDescription | undefined;
  let digests: Digests | undefined;
  let open: { name: string; descriptor: number } | undefined;
  let files = 0;
  let hasTrees = false;
  let isStill = false;
  using log = saved ? undefined : new LogImport(runtime.paths.log, record.spec.limits?.logBytes || undefined);
  using unsynced = new UnsyncedFiles(runtime.paths.upper);
  using pages = new PageStore(runtime.paths.images, held);
  const folders = new Map(treesOf(record.spec, runtime.paths).map(({ name, folder }) => [name, folder]));
  const folderOf = (name: string): string => {
    // It is too late for files: the folders are being mounted already.
    if (hasTrees) throw new GodwitError("corrupt", "the container's files arrived after its dump");
    const folder = folders.get(name);
    if (folder === undefined) throw new GodwitError("corrupt", `unknown file tree '${name}'`);
    return folder;
  };
  const iterator = records[Symbol.asyncIterator]();
  let first = true;
  try {
    for (;;) {
      const next = await iterator.next();
      if (next.done === true) break;
      if (first) events.begun?.();
      first = false;
      const { header, body } = next.value;
      switch (header.kind) {
        case RecordKind.LAYER:
          await applyLayer(folderOf(header.name), joinedBodies(next.value, iterator), {
            signal,
            unsynced: header.name === "" ? unsynced : undefined,
          });
          // The source waits for this before it freezes the container.
          if (!isStill) await unsynced.sync();
          break;
        case RecordKind.LAYER_DELETIONS: {
          await applyDeletions(folderOf(header.name), decodePaths(await collect(body)));
          break;
        }
        case RecordKind.VOLUME_SNAPSHOT:
        case RecordKind.VOLUME_ROUND:
          if (volumes === undefined) throw new GodwitError("corrupt", "unexpected record of a volume");
          await volumes.take(next.value, iterator);
          break;
        case RecordKind.SEGMENT:
        case RecordKind.SEGMENT_PAGES:
          if (segments === undefined) throw new GodwitError("corrupt", "unexpected record of shared memory");
          await segments.take(next.value);
          break;
        case RecordKind.LOG:
          log?.append(Number(header.name), await collect(body));
          break;
        case RecordKind.IMAGE_FILE: {
          // These writes are synchronous: there are tens of small files, on a tmpfs, while the container is frozen.
          if (!belongsToImage(header.name)) break;
          if (open?.name !== header.name) {
            if (open !== undefined) closeSync(open.descriptor);
            // The dump follows the container's own files.
            if (!hasTrees) {
              hasTrees = true;
              events.filesComplete?.();
            }
            files += 1;
            if (files > MAX_IMAGE_FILES) throw new GodwitError("corrupt", "the dump has too many files");
            open = {
              name: header.name,
              descriptor: openSync(`${runtime.paths.images}/${header.name}`, "wx", 0o600),
            };
          }
          for await (const piece of body) writeFully(open.descriptor, piece);
          if (header.length === 0) {
            closeSync(open.descriptor);
            open = undefined;
          }
          break;
        }
        case RecordKind.PAGES:
          await pages.add(header.name, body, header.length);
          // The pager is started before the dump is complete, because its start takes longer than a blackout should.
          if (pages.contentBytes >= PAGER_FROM_BYTES) lazyPages.begin();
          break;
        case RecordKind.STANDSTILL:
          if (!isStill) events.frozen?.();
          else events.unplugged?.();
          isStill = true;
          if (volumes !== undefined) volumes.isFrozen = true;
          break;
        case RecordKind.PACKET:
        case RecordKind.RECEIVED_PACKET: {
          const packet = await collect(body);
          events.packet?.(packet, header.kind === RecordKind.RECEIVED_PACKET);
          break;
        }
        case RecordKind.ROUND_END:
          await pages.endRound(header.name, isStill);
          // A round that ends during the freeze is indexed together with the last one.
          if (isStill || header.name === LAST_ROUND || pages.contentBytes < PAGER_FROM_BYTES) break;
          pages.writeIndexes();
          lazyPages.roundEnded();
          break;
        case RecordKind.CACHED_FILES:
          runtime.warming.list = await collect(body, MAX_LIST_BYTES);
          break;
        case RecordKind.DIGESTS:
          digests = Digests.decode(await collect(joinedBodies(next.value, iterator), MAX_DIGEST_BYTES));
          break;
        case RecordKind.DESCRIPTION:
          description = CheckpointDescription.decode(await collect(body));
          log?.finish(description.logOffset);
          break;
        case RecordKind.END: {
          receivedAt = performance.now();
          processes = pages.processes;
          const memoryBytes = description?.memoryBytes ?? 0;
          if (pages.hasFollowing && !isPostcopy)
            throw new GodwitError(
              "corrupt",
              "the source leaves pages for later, but this is not a post-copy",
            );
          const { ownMemoryBytes = 0, segments: sent } = description ?? {};
          // Siblings read their own pages, so only the remaining memory decides whether the pager is worth it.
          const { siblings } = readCrowdNote(runtime.paths.images);
          const theirBytes = pagesOfSiblings(siblings) * PAGE_BYTES;
          const ownBytes = ownMemoryBytes === 0 ? 0 : Math.max(1, ownMemoryBytes - theirBytes);
          const later = isPostcopy
            ? "everything"
            : filledLater(memoryBytes - theirBytes, ownBytes, sent?.contentBytes);
          const finished = await (saved?.(later) ?? pages.finish(later, siblings));
          lazy = finished.lazy;
          // A page that got lost on its way would be restored as zeros.
          if (finished.pages * PAGE_BYTES !== memoryBytes)
            throw new GodwitError("corrupt", "the dump does not have as many pages as the container");
          break;
        }
        case RecordKind.HELD_PAGES:
        case RecordKind.MISSING_PAGES:
        case RecordKind.AWAITED_PAGES:
        case RecordKind.SLEEP:
        case RecordKind.SLEEP_FILE:
        case RecordKind.UNSPECIFIED:
          throw new GodwitError("corrupt", `unexpected record (kind ${header.kind})`);
      }
    }
  } finally {
    if (open !== undefined) closeSync(open.descriptor);
    await iterator.return?.();
  }
  if (description === undefined) throw new GodwitError("corrupt", "the dump arrived without its description");
  if (description.containerId !== runtime.id)
    throw new GodwitError("corrupt", "the dump belongs to another container");
  await Promise.all([volumes?.complete(), segments?.complete()]);
  // The last changes go to the disk while CRIU restores the container.
  const synced = unsynced.sync();
  synced.catch(() => undefined); // awaited by the restore, unless something else fails first
  const pager = lazy ? lazyPages : undefined;
  return { description, digests, pager, segments, processes, receivedAt, synced };
}

/**
 * Memory received after which the pager is started: the container will probably be large enough to need it
 * (filledLater).
 */
const PAGER_FROM_BYTES = 24 * 1024 * 1024;
const MAX_IMAGE_FILES = 100_000;
/** This is enough for 100 GB of memory, or a million files. */
const MAX_DIGEST_BYTES = 256 * 1024 * 1024;

function writeFully(descriptor: number, bytes: Uint8Array): void {
  for (let written = 0; written < bytes.byteLength;) written += writeSync(descriptor, bytes, written);
}
