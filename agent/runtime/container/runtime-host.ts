/** The runtime declares here which parts of its host it needs to run a container. */

import type { ShimClient } from "../../shim/client.ts";
import type { VolumeHost } from "../../volumes/volume-host.ts";
import type { ImageStore } from "../image/mod.ts";
import type { HostNetwork } from "../network/host-network.ts";
import type { CgroupTree } from "./cgroup.ts";
import type { Runc } from "./runc.ts";
import type { ExecService } from "../../sessions/exec/exec-service.ts";

export interface RuntimeHost extends VolumeHost {
  readonly runc: Runc;
  readonly cgroups: CgroupTree;
  readonly images: ImageStore;
  readonly network: HostNetwork;
  readonly shim: ShimClient;
  /** Path of the program built from agent/c/platform/bind.c; undefined if it is not built. */
  readonly bindProgram: string | undefined;
  /** Runs commands in containers, and ends them before a freeze; see ExecService. Throws until it has started. */
  readonly exec: () => Pick<ExecService, "quiesce" | "unblock" | "pause" | "isBusy" | "visit" | "command">;
}
