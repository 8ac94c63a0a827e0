/** Describes nodes whose hosts are about to go down. Pure. */

import { type Leaving, ShutdownKind } from "../../proto/gen/godwit/v1/leaving.ts";
import { NodeState } from "../../proto/gen/godwit/v1/log.ts";
import type { Cluster } from "./cluster.ts";
import { isDown } from "./power.ts";

export const isShuttingDown = ({ shutdown }: Pick<Leaving, "shutdown">): boolean =>
  shutdown !== ShutdownKind.UNSPECIFIED;

export const leavingWord = ({ shutdown }: Pick<Leaving, "shutdown">): string =>
  shutdown === ShutdownKind.REBOOT
    ? "rebooting"
    : shutdown === ShutdownKind.POWEROFF
      ? "shut down"
      : "leaving";

/** Says why the node takes no containers, and when that ends. */
export const describeLeaving = (name: string, leaving: Leaving): string =>
  `node ${name} is ${leavingWord(leaving)}: that ends when its host has booted again${
    isShuttingDown(leaving) ? "" : `, or with "godwit node leaving --cancel ${name}"`
  }`;

/** Whether some node is up and is not about to go down. */
export const someNodeStays = ({ state }: Pick<Cluster, "state">): boolean =>
  Object.values(state.nodes).some(
    (node) => node.state === NodeState.READY && node.leaving === undefined && !isDown(node),
  );

/** Concurrent moves between any two nodes, unless a drain sets another limit: they share one link. */
export const MOVES_PER_LINK = 2;
