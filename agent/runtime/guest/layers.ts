/** Maps the owners of a container's files to the ids of its user namespace with idmapped mounts, without copying them. */

import { chownSync, closeSync, mkdirSync, openSync, statSync } from "node:fs";

import { basename, dirname } from "node:path";
import { isIsolated } from "../../../proto/contract/isolation.ts";
import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { GUEST_ROOT, isGuest } from "../../model/guest.ts";
import { bindMount } from "../../native/bind-mount.ts";
import { unmountBelow } from "../../native/remove-tree.ts";
import type { ContainerPaths } from "../container/paths.ts";
import type { OverlayMount } from "../container/rootfs.ts";

/**
 * Returns the overlay with idmapped mounts in the place of the image's layers. The writable layer needs one only in an
 * isolated container. The container's user namespaces must exist.
 */
export async function withMappedLayers(
  overlay: OverlayMount,
  spec: ContainerSpec,
  paths: ContainerPaths,
): Promise<OverlayMount> {
  // An overlay that is mounted already has its own copies of these mounts.
  await unmountBelow(paths.mappedLayers);
  const { upper, work } = overlay;
  for (const folder of [upper, work]) mkdirSync(folder, { recursive: true });
  if (isGuest(spec) && statSync(upper).uid === 0) chownSync(upper, GUEST_ROOT, GUEST_ROOT);
  const mapped = (folder: string, name: number | string, namespace: string, isReadOnly: boolean): string => {
    using opened = new DisposableStack();
    const target = `${paths.mappedLayers}/${name}`;
    mkdirSync(target, { recursive: true });
    bindMount(folder, target, {
      userNamespace: opened.adopt(openSync(namespace, "r"), closeSync),
      isReadOnly,
    });
    return target;
  };
  const lower = overlay.lower.map((layer, index) => mapped(layer, index, paths.userNamespace, true));
  if (!isIsolated(spec)) return { ...overlay, lower };
  // Overlayfs wants both folders on one mount.
  const top = mapped(dirname(upper), "top", paths.storedNamespace, false);
  return { ...overlay, lower, upper: `${top}/${basename(upper)}`, work: `${top}/${basename(work)}` };
}
