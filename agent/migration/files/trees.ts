/** Lists the trees of files that move with a container. */

import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { memoryTreesOf } from "../../runtime/container/memory-mounts.ts";
import type { ContainerPaths } from "../../runtime/container/paths.ts";
import type { Tree } from "./tree-copy.ts";

export function treesOf(spec: ContainerSpec, paths: ContainerPaths): Tree[] {
  const mounts = memoryTreesOf(spec, paths).map(({ name, destination, folder }) => ({
    name,
    folder,
    place: destination.slice(1),
    isInMemory: true,
  }));
  return [{ name: "", folder: paths.upper, place: "" }, ...mounts];
}
