/** Unpacks a tar into a new volume, and makes one of a volume's files. GNU tar does both. */

import { once } from "node:events";
import { PassThrough } from "node:stream";

import { GodwitError } from "../../shared/error.ts";
import type { TarPiece } from "../../proto/gen/godwit/v1/volume.ts";
import { roomIn, whileRoom } from "../../shared/files/disk-room.ts";
import { outputOf, runWithInput } from "../../shared/programs/piped-command.ts";
import type { LocalVolume } from "./local-volume.ts";
import { SharedBlocks } from "./shared-blocks.ts";
import { lendCopy } from "./taking.ts";
import { findSnapshot } from "./user-snapshots.ts";

const KEEP_ALL = ["--numeric-owner", "--acls", "--xattrs", "--xattrs-include=*"];
/** XFS also shows each ACL to root as a trusted.SGI_ACL_* attribute. */
const NO_ACL_ALIASES = "--xattrs-exclude=trusted.SGI_ACL_*";
/** Without atime and ctime, the same files give the same bytes, which backups deduplicate. */
const REPEATABLE = [
  "--format=posix",
  "--pax-option=exthdr.name=%d/PaxHeaders/%f,delete=atime,delete=ctime",
  "--sort=name",
];
/** Idle timeout of an import: after this long without a piece, the API is assumed to be gone. */
const ABANDONED_MS = 300_000;
/** Blocks are deduplicated only when the volume has less free space than this. */
const SHORT_OF_ROOM_BYTES = 2 ** 30;

/** @param label names a snapshot; empty means the files as they are now */
export async function* tarOfVolume(
  volume: LocalVolume,
  label: string,
  signal: AbortSignal,
): AsyncGenerator<Buffer> {
  await using copy = await lendCopy(volume, label === "" ? undefined : () => findSnapshot(volume, label));
  yield* tarOfFolder(copy.path, signal);
}

export async function* tarOfFolder(folder: string, signal: AbortSignal): AsyncGenerator<Buffer> {
  const args = [
    "-c",
    "--sparse",
    "--warning=no-file-ignored",
    ...KEEP_ALL,
    NO_ACL_ALIASES,
    ...REPEATABLE,
    "-C",
    folder,
    ".",
  ];
  await using tar = outputOf("tar", args, signal);
  yield* tar;
}

/** Unpacks a tar. Whenever half of the free space is used up, it pauses, and deduplicates blocks if space is short. */
export async function unpackTar(
  files: Pick<LocalVolume["files"], "live" | "sync">,
  tar: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
  onProgress: () => void,
): Promise<void> {
  let shared: SharedBlocks | undefined;
  async function* paced(): AsyncGenerator<Uint8Array> {
    let untilPause = roomIn(files.live).freeBytes / 2;
    for await (const piece of tar) {
      yield piece;
      if ((untilPause -= piece.length) > 0) continue;
      await files.sync(); // btrfs counts its free room only then
      const { freeBytes, sizeBytes } = roomIn(files.live);
      if (freeBytes < SHORT_OF_ROOM_BYTES) {
        await (shared ??= new SharedBlocks(files.live, sizeBytes, signal, onProgress)).pass();
        await files.sync();
      }
      untilPause = roomIn(files.live).freeBytes / 2;
    }
  }
  // With --ignore-zeros, tar reads all of its input, so that nothing after an early end is overlooked.
  await runWithInput("tar", ["-xp", "--ignore-zeros", ...KEEP_ALL, "-C", files.live], paced(), signal);
  await shared?.pass();
  await files.sync();
}

/** Takes the pieces of one import in order. */
export class TarImport {
  readonly #input = new PassThrough();
  readonly #done: Promise<void>;
  readonly #abandoned: NodeJS.Timeout;
  #next = 0;

  constructor(volume: LocalVolume) {
    const end = new AbortController();
    this.#abandoned = setTimeout(
      () => end.abort(new GodwitError("cancelled", "the import was abandoned")),
      ABANDONED_MS,
    ).unref();
    this.#done = this.#unpack(volume, end.signal).finally(() => clearTimeout(this.#abandoned));
    this.#input.on("error", () => undefined); // the next piece reports it
    this.#done.catch((error: unknown) => this.#input.destroy(GodwitError.from(error)));
  }

  async #unpack(volume: LocalVolume, given: AbortSignal): Promise<void> {
    using transfer = await volume.beginTransfer(given, { isGuarded: false });
    // The files exported from a full volume may need a little more space after the import.
    await volume.change(() => volume.makeRoom());
    // On failure, the input must be destroyed with the real error; the iterator would destroy it with its own.
    const input = this.#input.iterator({ destroyOnReturn: false });
    const tar = whileRoom(input, volume.folder, "the host's disk has no room for the volume", volume.files);
    await unpackTar(volume.files, tar, transfer.signal, () => this.#abandoned.refresh());
    volume.note({ isUnused: false });
  }

  /** Resolves when tar can take the next piece. After the final, empty piece, it resolves when all files are on disk. */
  async take({ data, number }: TarPiece): Promise<void> {
    if (this.#input.errored !== null) throw this.#input.errored;
    if (number !== this.#next++) throw new GodwitError("unavailable", "its agent has restarted; try again");
    this.#abandoned.refresh();
    if (data.length === 0) {
      this.#input.end();
      return await this.#done;
    }
    if (!this.#input.write(data)) await once(this.#input, "drain");
  }
}
