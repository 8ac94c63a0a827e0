/** Writes the files of a container, which arrive as a tar stream, into its writable layer. */

import { setImmediate } from "node:timers/promises";

import { GodwitError } from "../../../shared/error.ts";
import { SPECIAL_TYPE } from "../../../shared/tar/pax.ts";
import { collect } from "../../stream/record-bodies.ts";
import { entryOf } from "./entries.ts";
import { BATCH_TYPE, decodeBatch, MAX_BATCH_BYTES } from "./small-files.ts";
import { readTar } from "../../../shared/tar/read.ts";
import { TreeWriter } from "./tree-writer.ts";
import type { UnsyncedFiles } from "./unsynced.ts";

/**
 * Largest number of entries in a stream. It is more than any container has, and limits what a hostile stream
 * costs.
 */
export const MAX_ENTRIES = 10_000_000;

/**
 * How long entries are written before the event loop gets a turn. Small files are written with synchronous
 * calls, and data that has already arrived is read without a wait. Without these turns, the agent's other
 * work, such as renewing its lease, would have to wait.
 */
const TURN_MS = 10;

/**
 * Writes the entries of a tar made by packLayer into a layer, and replaces what is there. The first tar holds
 * the whole layer, each later one the differences. Writing the same tar twice gives the same result.
 * @throws GodwitError `invalid` for a path that leads out of the layer, `corrupt` for a damaged tar,
 * `exhausted` when the disk is full
 */
export async function applyLayer(
  upperDir: string,
  tar: AsyncIterable<Uint8Array>,
  options: { readonly signal: AbortSignal; readonly unsynced?: UnsyncedFiles | undefined },
): Promise<{ entries: number; bytes: number }> {
  const writer = new TreeWriter(Buffer.from(upperDir), options.unsynced);
  let turnMs = performance.now();
  try {
    for await (const { header, body } of readTar(tar, options)) {
      options.signal.throwIfAborted();
      if (writer.entries >= MAX_ENTRIES) throw new GodwitError("refused", "the layer has too many entries");
      if (header.pax[SPECIAL_TYPE] === BATCH_TYPE) {
        await writer.placeBatch(header.name, decodeBatch(await collect(body, MAX_BATCH_BYTES)));
        continue;
      }
      const entry = entryOf(header);
      await writer.place(header.name, entry, body);
      if (["file", "patch", "directory"].includes(entry.kind)) options.unsynced?.add(header.name);
      if (performance.now() - turnMs > TURN_MS) {
        await setImmediate();
        turnMs = performance.now();
      }
    }
    writer.finish();
  } catch (error) {
    throw diskError(error);
  }
  return { entries: writer.entries, bytes: writer.bytes };
}

/** Removes paths (`deleted` of compareLayers) from a layer. Paths that do not exist are ignored. */
export async function applyDeletions(upperDir: string, paths: readonly string[]): Promise<void> {
  const writer = new TreeWriter(Buffer.from(upperDir));
  for (const path of paths) await writer.remove(path);
  writer.finish();
}

/**
 * Turns the errors of a full disk into one that tells the operator what to do. Other errors are returned
 * unchanged.
 */
export function diskError(error: unknown): unknown {
  const code = (error as NodeJS.ErrnoException | null)?.code;
  if (code !== "ENOSPC" && code !== "EDQUOT") return error;
  return new GodwitError("exhausted", "the disk of this host is full; free some room and try again", {
    cause: error,
  });
}
