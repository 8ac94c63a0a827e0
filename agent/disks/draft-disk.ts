/**
 * A file that is filled with the blocks of an XFS, and then takes the place of a mounted QuotaDisk. A move waits for that
 * last step, so the loop device is set up before, and no program is started.
 */

import { mkdirSync, renameSync } from "node:fs";
import { type FileHandle, open } from "node:fs/promises";

import { detachMount, mount, MountFlag, mountOnThread } from "../../shared/linux/process.ts";
import { mustRun, runCommand } from "../../shared/programs/command.ts";
import { unmountAndRemove } from "../native/remove-tree.ts";
import { DISK_FORMATS } from "./disk-formats.ts";

export class DraftDisk implements AsyncDisposable {
  readonly file: FileHandle;
  readonly #draft: string;
  readonly #place: string;
  readonly #opened = new AsyncDisposableStack();
  #device = "";
  #sizeBytes = 0;

  /** Both folders have the file "image" and the mount point "mounted". */
  static async open(draft: string, place: string): Promise<DraftDisk> {
    await unmountAndRemove(draft);
    mkdirSync(`${draft}/mounted`, { recursive: true, mode: 0o700 });
    return new DraftDisk(draft, place, await open(`${draft}/image`, "wx", 0o600));
  }

  private constructor(draft: string, place: string, file: FileHandle) {
    this.#draft = draft;
    this.#place = place;
    this.#opened.defer(() => unmountAndRemove(draft));
    this.file = this.#opened.use(file);
  }

  async resize(sizeBytes: number): Promise<void> {
    if (sizeBytes === this.#sizeBytes) return;
    await this.file.truncate((this.#sizeBytes = sizeBytes));
    if (this.#device !== "") return void (await mustRun("losetup", ["--set-capacity", this.#device]));
    this.#device = (await mustRun("losetup", ["--find", "--show", `${this.#draft}/image`])).stdout.trim();
    try {
      this.#opened.use(await open(this.#device));
      // Where this fails, QuotaDisk has already warned of it.
      await runCommand("losetup", ["--direct-io=on", this.#device]);
    } finally {
      // The kernel frees a device that is in use when its last user has gone.
      await mustRun("losetup", ["--detach", this.#device]);
    }
  }

  /** Mounts it as a volume, and returns where. Nothing can be written to the file afterwards. */
  async mount(): Promise<string> {
    const [top, flags] = [`${this.#draft}/mounted`, MountFlag.noDev | MountFlag.noAccessTimes];
    await this.file.close();
    await mountOnThread(this.#device, top, "xfs", flags, DISK_FORMATS.xfs.mountOptions.join());
    return top;
  }

  async takePlace(): Promise<void> {
    const mounted = `${this.#place}/mounted`;
    // While this is open, the kernel does not take the time to shut down the old file system.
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
