/** Maps the owners of an image's files to a system container's ids with idmapped mounts, without copying them. */

import { chownSync, closeSync, mkdirSync, openSync, statSync } from "node:fs";

import { GUEST_ROOT } from "../../model/guest.ts";
import { bindMount } from "../../native/bind-mount.ts";
import { unmountBelow } from "../../native/remove-tree.ts";
import type { ContainerPaths } from "../container/paths.ts";
import type { OverlayMount } from "../container/rootfs.ts";

/**
 * Returns the overlay with idmapped mounts in the place of the image's layers. The writable layer is not mapped:
 * its files have the host's ids. The container's user namespace must exist.
 */
export async function withMappedLayers(overlay: OverlayMount, paths: ContainerPaths): Promise<OverlayMount> {
  // An overlay that is mounted already has its own copies of these mounts.
  await unmountBelow(paths.mappedLayers);
  mkdirSync(overlay.upper, { recursive: true });
  if (statSync(overlay.upper).uid === 0) chownSync(overlay.upper, GUEST_ROOT, GUEST_ROOT);
  const namespace = openSync(paths.userNamespace, "r");
  try {
    const lower = overlay.lower.map((layer, index) => {
      const target = `${paths.mappedLayers}/${index}`;
      mkdirSync(target, { recursive: true });
      bindMount(layer, target, { userNamespace: namespace, isReadOnly: true });
      return target;
    });
    return { ...overlay, lower };
  } finally {
    closeSync(namespace);
  }
}
