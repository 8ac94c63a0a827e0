/** Translates commands of the log into events for operators. */

import { projectOfSpec } from "../../proto/contract/rights.ts";
import type { Command } from "../../proto/gen/godwit/v1/log.ts";
import type { Cluster } from "../state/cluster.ts";
import { EVENTS } from "./all.ts";
import { type Describe, event, type EventDraft } from "./event.ts";

/** Must run before the command is applied. */
export const eventsOf = (cluster: Cluster, { command }: Command): EventDraft[] => {
  if (command === undefined) return [];
  if (command.$case === "leaderElected")
    return [event("leader.elected", command.value.schedulerId, `epoch ${command.value.epoch}`)];
  const describe = EVENTS[command.$case] as Describe<unknown> | undefined;
  return [describe?.(command.value, cluster) ?? []].flat();
};

/** Returns undefined for events of the cluster and its hosts, and if the event's subject does not exist. */
export const projectOfEvent = (
  { index, state }: Cluster,
  { kind, subject }: EventDraft,
): string | undefined => {
  switch (kind.split(".", 1)[0]) {
    case "container":
    case "migration":
    case "checkpoint":
    case "backup":
      return projectOfSpec(state.containers[index.idByName.get(subject) ?? ""]?.spec);
    case "service":
      return projectOfSpec(state.services[subject]?.spec?.template);
    case "job":
      return projectOfSpec(state.jobs[subject]?.spec?.template);
    case "volume":
      return state.volumes[subject]?.project;
    case "network":
      return state.networks[subject]?.project || undefined;
    case "image":
      return state.images[subject]?.project;
    default:
      return undefined;
  }
};
