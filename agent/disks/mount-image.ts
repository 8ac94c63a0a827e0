/** Mounts the file system in a file, so that it hears of every write that the host's full disk refuses. */

import type { Logger } from "pino";

import { GodwitError } from "../../shared/error.ts";
import { mustRun, runCommand } from "../../shared/programs/command.ts";
import { DISK_FORMATS } from "./disk-formats.ts";
import { attach, freeAfterUse, LARGE_SECTOR_BYTES, secureWrites } from "./loop-device.ts";
import { fileSystemOf, xfsOf } from "./superblock.ts";

const LONG = { timeoutMs: 3_600_000 };

/** Returns whether the device has direct I/O. */
export async function secureImage(device: string, image: string, logger: Logger): Promise<boolean> {
  if (await secureWrites(device, image)) return true;
  const xfs = xfsOf(image);
  if (xfs === undefined || xfs.sectorBytes === LARGE_SECTOR_BYTES) return false;
  // With small sectors, a request to the log can lie across two pages, so the host must have room for both.
  const range = ["--offset", String(xfs.log.offset), "--length", String(xfs.log.length)];
  const environment = { LC_ALL: "C" };
  const { code, stderr } = await runCommand("fallocate", ["--keep-size", ...range, image], { environment });
  if (stderr.includes("No space left"))
    throw new GodwitError("exhausted", "the host's disk has no room for the log of an XFS: make some");
  // Some file systems cannot reserve room at all.
  if (code !== 0) logger.warn({ stderr }, "could not reserve room on the host for the log of an XFS");
  return false;
}

/** Mounts the folder's "image" on its "mounted". Returns whether it has direct I/O. */
export async function mountImage(
  folder: string,
  sectorBytes: number,
  given: readonly string[],
  logger: Logger,
): Promise<boolean> {
  const image = `${folder}/image`;
  const fileSystem = fileSystemOf(image);
  const options = [...DISK_FORMATS[fileSystem].mountOptions, ...given].join();
  const device = await attach(image, sectorBytes);
  await using attached = new AsyncDisposableStack();
  attached.defer(() => freeAfterUse(device));
  // This comes first, because the mount replays the log.
  const isDirect = await secureImage(device, image, logger);
  await mustRun("mount", ["-t", fileSystem, "-o", options, device, `${folder}/mounted`], LONG);
  return isDirect;
}

/** Does the same for a device that an earlier version has mounted, or an agent that has died meanwhile. */
export async function secureMounted(device: string, image: string, logger: Logger): Promise<boolean> {
  await freeAfterUse(device);
  return await secureImage(device, image, logger).catch((error: unknown) => {
    // Its container runs already, and a refusal would protect nothing.
    if (GodwitError.from(error).code !== "exhausted") throw error;
    logger.warn({ err: error, image }, "a mounted volume has no reserved room for its log");
    return false;
  });
}
