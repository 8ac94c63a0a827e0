/** The configuration that runc gets for a container that asks for nothing special, for tests. */

import { ContainerSpec, ImageConfig } from "../../../../proto/gen/godwit/v1/spec.ts";
import { ociConfig } from "../../../runtime/container/bundle.ts";
import { memoryMountsOf } from "../../../runtime/container/memory-mounts.ts";
import type { RuntimeConfig } from "../host-rules.ts";

export const usualConfig = (
  paths = { dev: "/dev-of-it", shm: "/shm-of-it", tmpfs: "/tmpfs-of-it" },
  spec = ContainerSpec.create(),
): RuntimeConfig =>
  ociConfig({
    spec,
    image: ImageConfig.fromPartial({}),
    rootfs: "/rootfs",
    provided: memoryMountsOf(spec, paths).map((mount) => ({ ...mount, source: mount.folder })),
    usernsPath: "/user-namespace",
    netnsPath: "/run/netns/it",
    cgroupsPath: "/godwit/it",
    mostOpenFiles: 20_000,
    user: { uid: 0, gid: 0, additionalGids: [] },
  }) as RuntimeConfig;
