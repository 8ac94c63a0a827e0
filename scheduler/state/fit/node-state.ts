/** Placement filter for the state of a node. */

import { NodeState, type Node } from "../../../proto/gen/godwit/v1/log.ts";
import { describeLeaving, leavingWord } from "../leaving.ts";
import type { Filter, Obstacle } from "./filter.ts";
import { downText, isDown, isSavingPower } from "../power.ts";

/** Returns undefined when the node takes new containers. */
export const nodeStateObstacle = (name: string, node: Node): Obstacle | undefined => {
  const refused = (message: string, words: string): Obstacle => ({
    code: "refused",
    message,
    one: words,
    many: words,
  });
  if (isDown(node)) return refused(downText(name), "off");
  if (node.state === NodeState.LOST)
    return refused(`node ${name} is lost: ${node.stateReason || "it does not report"}`, "lost");
  if (node.schedulable) return undefined;
  if (node.leaving !== undefined)
    return refused(describeLeaving(name, node.leaving), leavingWord(node.leaving));
  if (isSavingPower(node))
    return refused(
      `node ${name} is being emptied to save power: "godwit node wake ${name}" ends that`,
      "being emptied",
    );
  return node.drain?.outcome === ""
    ? refused(`node ${name} is being drained`, "being drained")
    : refused(
        `node ${name} is cordoned: run "godwit node uncordon ${name}" to allow new containers`,
        "cordoned",
      );
};

/** Excludes nodes that take no new containers: lost, cordoned or draining ones. */
export const NODE_STATE: Filter = {
  kind: "node-state",
  concerns: () => true,
  blocks: (_, { node }) => node.state === NodeState.LOST || !node.schedulable,
  obstacles: (_, { name, node }) => {
    const obstacle = nodeStateObstacle(name, node);
    return obstacle === undefined ? [] : [obstacle];
  },
};
