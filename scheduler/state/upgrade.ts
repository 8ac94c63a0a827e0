/**
 * During an upgrade, a scheduler of the release before reads the same log. It would stop at a new command, and its state
 * would diverge if it dropped a new field. So the log gets neither until the last scheduler is upgraded.
 */

import type { Command, NodeInfo } from "../../proto/gen/godwit/v1/log.ts";
import { ContainerSpec, type Image } from "../../proto/gen/godwit/v1/spec.ts";
import { SETTINGS } from "../../proto/settings/all.ts";
import { hasNewField } from "../../proto/settings/table.ts";

type Case = NonNullable<Command["command"]>;

/** The new fields without which a command still works. */
const NEW_FIELDS: { readonly [C in Case as C["$case"]]?: readonly (keyof C["value"])[] } = {
  allocationPlaced: ["notesLoss"],
  applicationSet: ["binds", "forgetsBinds"],
  checkpointStarted: ["restartGeneration"],
  connectivitySet: ["declines"],
  containerCreated: ["solePorts"],
  containerRemoved: ["notesUser"],
  containerRestored: ["leavesLostNode"],
  containerUpdated: ["solePorts"],
  hostBarred: ["silentMs"],
  jobAttemptCreated: ["solePorts"],
  nodeRemoved: ["stopsOneShots"],
  nodeStateChanged: ["silentMs"],
  serviceRolledBack: ["solePorts"],
  serviceRolloutEnded: ["pauses"],
  servicesApplied: ["solePorts"],
};

export const hasNewSetting = (spec: Partial<ContainerSpec>): boolean =>
  hasNewField(SETTINGS, ContainerSpec.create(spec), ContainerSpec.create());

export const infoDuringUpgrade = (info: NodeInfo): NodeInfo => ({ ...info, speaks: undefined });

const imageDuringUpgrade = (image: Image): Image => ({
  ...image,
  pulledLayers: undefined,
  config: image.config && { ...image.config, forBuilds: undefined },
});

/** Returns the parts of a command that have new fields further down, without those. */
function knownParts({ $case, value }: Case): object | undefined {
  if ($case === "imageAdded") return value.image && { image: imageDuringUpgrade(value.image) };
  if ($case === "nodeJoined") return value.info && { info: infoDuringUpgrade(value.info) };
  if ($case === "migrationFinished" || $case === "migrationLost")
    return value.figures && { figures: { ...value.figures, connections: undefined } };
  return undefined;
}

/** Leaves out the new fields of a command. */
export function commandDuringUpgrade(given: Command): Command {
  const { command } = given;
  if (command === undefined) return given;
  const without = Object.fromEntries((NEW_FIELDS[command.$case] ?? []).map((field) => [field, undefined]));
  const value = { ...command.value, ...knownParts(command), ...without };
  return { ...given, command: { ...command, value } as Case };
}
