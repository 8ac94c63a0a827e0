/**
 * The thread that encrypts pages and writes them to the disk; see cache-writer.ts. Nothing on
 * the disk reveals a container's memory: the key exists only in the agent's memory.
 */

import { createCipheriv } from "node:crypto";
import { closeSync, fdatasyncSync, openSync, statfsSync, unlinkSync, writeSync } from "node:fs";
import { parentPort, workerData } from "node:worker_threads";

import { messageOf } from "../../../shared/error.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import {
  type FromCacheWriter,
  CACHE_CIPHER,
  type CacheWriterSetup,
  type ToCacheWriter,
} from "./cache-writer-messages.ts";

/** Bytes encrypted at once. The output is small enough that malloc need not ask the kernel for memory each time. */
const PIECE_BYTES = 64 * 1024;
const LOOK_AT_DISK_EVERY = 64;
/**
 * Slabs after which the file is synced. It need not survive a power cut, but otherwise the kernel and the disk's
 * own cache collect gigabytes and write them at once, often during the blackout. Everything else that needs the
 * disk then waits, such as the cluster's log.
 */
const SYNC_EVERY = 8;
/** Share of the disk that must stay free for others. */
const FREE_PART = 0.1;

const { path, key } = workerData as CacheWriterSetup;
const cipher = createCipheriv(CACHE_CIPHER, key, Buffer.alloc(16));
const file = openSync(path, "wx", 0o600);
let slabs = 0;

const say = (message: FromCacheWriter, transfer: ArrayBuffer[] = []): void =>
  parentPort?.postMessage(message, transfer);

function hasRoom(): boolean {
  const { bavail, blocks } = statfsSync(path);
  return bavail > blocks * FREE_PART;
}

function record(slab: ArrayBuffer, pages: number): void {
  if (slabs % LOOK_AT_DISK_EVERY === 0 && !hasRoom()) throw new Error("the disk is nearly full");
  slabs += 1;
  const bytes = Buffer.from(slab, 0, pages * PAGE_BYTES);
  const beganAt = performance.now();
  for (let offset = 0; offset < bytes.byteLength; offset += PIECE_BYTES) {
    const piece = cipher.update(bytes.subarray(offset, offset + PIECE_BYTES));
    for (let written = 0; written < piece.byteLength;) written += writeSync(file, piece, written);
  }
  if (slabs % SYNC_EVERY === 0) fdatasyncSync(file);
  say({ kind: "recorded", slab, pages, ms: performance.now() - beganAt }, [slab]);
}

parentPort?.on("message", (message: ToCacheWriter) => {
  try {
    if (message.kind === "record") {
      record(message.slab, message.pages);
      return;
    }
    closeSync(file);
    parentPort?.close();
  } catch (error) {
    say({ kind: "failed", reason: messageOf(error) });
    // Free the space at once and not after the move: a full disk may be the reason for the failure.
    closeSync(file);
    unlinkSync(path);
    parentPort?.close();
  }
});
