/** The runtime declares here which parts of its host it needs to run a container. */

import type { ShimClient } from "../shim/client.ts";
import type { VolumeHost } from "../volumes/volume-host.ts";
import type { ImageStore } from "./image/mod.ts";
import type { HostNetwork } from "./network/host-network.ts";
import type { CgroupTree } from "./container/cgroup.ts";
import type { Runc } from "./container/runc.ts";

export interface RuntimeHost extends VolumeHost {
  readonly runc: Runc;
  readonly cgroups: CgroupTree;
  readonly images: ImageStore;
  readonly network: HostNetwork;
  readonly shim: ShimClient;
  /** Path of the program built from agent/c/platform/bind.c; undefined if it is not built. */
  readonly bindProgram: string | undefined;
  /** Runs commands in containers. Throws until it has started. */
  readonly exec: () => {
    command(
      containerId: string,
      command: readonly string[],
      signal: AbortSignal,
    ): Promise<{ readonly code: number | undefined }>;
  };
}
