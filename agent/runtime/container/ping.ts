/** Keeps `ping` working in containers that may not open raw sockets. */

import { removeAttribute, getAttribute } from "../../native/files.ts";
import { folderInside } from "../../native/read-inside.ts";
import { statEntry } from "../layer/scan.ts";

const CAPABILITIES = "security.capability";

/**
 * Removes the file capability from `ping`. Many images give it CAP_NET_RAW, and the kernel refuses to start a
 * program whose capabilities the container lacks. Without it, ping uses the ICMP sockets that all users may open.
 *
 * @param rootfs the mounted root file system of a container that does not run yet
 */
export function dropPingCapability(rootfs: string): void {
  for (const place of ["/usr/bin", "/bin"]) {
    using folder = folderInside(rootfs, place);
    if (folder === undefined) continue;
    const ping = Buffer.from(`${folder.path}/ping`);
    if (statEntry(ping)?.isFile() === true && getAttribute(ping, CAPABILITIES) !== undefined)
      removeAttribute(ping, CAPABILITIES);
  }
}
