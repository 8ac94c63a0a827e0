/**
 * A file that is filled with the blocks of an XFS, and then takes the place of a mounted QuotaDisk. A move waits for that
 * last step, so the loop device is set up before, and no program is started.
 */

import { mkdirSync, renameSync } from "node:fs";
import { type FileHandle, open } from "node:fs/promises";

import type { Logger } from "pino";

import { detachMount, mount, MountFlag, mountOnThread } from "../../shared/linux/process.ts";
import { mustRun } from "../../shared/programs/command.ts";
import { unmountAndRemove } from "../native/remove-tree.ts";
import { DISK_FORMATS } from "./disk-formats.ts";
import { attach, freeAfterUse } from "./loop-device.ts";
import { secureImage } from "./mount-image.ts";

export class DraftDisk implements AsyncDisposable {
  readonly file: FileHandle;
  readonly #draft: string;
  readonly #place: string;
  readonly #sectorBytes: number;
  readonly #logger: Logger;
  readonly #opened = new AsyncDisposableStack();
  #device = "";
  #sizeBytes = 0;

  /** Both folders have the file "image" and the mount point "mounted". */
  static async open(draft: string, place: string, sectorBytes: number, logger: Logger): Promise<DraftDisk> {
    await unmountAndRemove(draft);
    mkdirSync(`${draft}/mounted`, { recursive: true, mode: 0o700 });
    return new DraftDisk(draft, place, sectorBytes, logger, await open(`${draft}/image`, "wx", 0o600));
  }

  private constructor(draft: string, place: string, sectorBytes: number, logger: Logger, file: FileHandle) {
    this.#sectorBytes = sectorBytes;
    this.#logger = logger;
    this.#draft = draft;
    this.#place = place;
    this.#opened.defer(() => unmountAndRemove(draft));
    this.file = this.#opened.use(file);
  }

  async resize(sizeBytes: number): Promise<void> {
    if (sizeBytes === this.#sizeBytes) return;
    await this.file.truncate((this.#sizeBytes = sizeBytes));
    if (this.#device !== "") return void (await mustRun("losetup", ["--set-capacity", this.#device]));
    this.#device = await attach(`${this.#draft}/image`, this.#sectorBytes);
    try {
      this.#opened.use(await open(this.#device));
    } finally {
      await freeAfterUse(this.#device);
    }
    await secureImage(this.#device, `${this.#draft}/image`, this.#logger);
  }

  /** Mounts the draft and returns its mount point. The image file must not be written afterwards. */
  async mount(): Promise<string> {
    const [top, flags] = [`${this.#draft}/mounted`, MountFlag.noDev | MountFlag.noAccessTimes];
    await this.file.close();
    await mountOnThread(this.#device, top, "xfs", flags, DISK_FORMATS.xfs.mountOptions.join());
    return top;
  }

  async takePlace(): Promise<void> {
    const mounted = `${this.#place}/mounted`;
    // Keep the old file system open, so that the unmount does not wait for the kernel to shut it down.
    this.#opened.use(await open(mounted));
    await using folder = await open(this.#place);
    renameSync(`${this.#draft}/image`, `${this.#place}/image`);
    detachMount(mounted);
    mount(`${this.#draft}/mounted`, mounted, null, MountFlag.bind);
    await folder.sync();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#opened.disposeAsync();
  }
}
