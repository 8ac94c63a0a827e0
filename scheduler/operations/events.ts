/** Translates commands of the log into events for operators. */

import { projectOfSpec } from "../../proto/contract/rights.ts";
import type { Command } from "../../proto/gen/godwit/v1/log.ts";
import type { Cluster } from "../state/cluster.ts";
import { events as access } from "./access/events.ts";
import { events as applications } from "./applications/events.ts";
import { events as backups } from "./backups/events.ts";
import { events as balancing } from "./balancing/events.ts";
import { events as checkpoints } from "./checkpoints/events.ts";
import { events as containers } from "./containers/events.ts";
import { events as failover } from "./failover/events.ts";
import { events as images } from "./images/events.ts";
import { events as ingress } from "./ingress/events.ts";
import { events as invitations } from "./invitations/events.ts";
import { events as jobs } from "./jobs/events.ts";
import { events as kept } from "./kept/events.ts";
import { events as leaving } from "./leaving/events.ts";
import { events as limits } from "./limits/events.ts";
import { events as maintenance } from "./maintenance/events.ts";
import { events as migrations } from "./migrations/events.ts";
import { events as networks } from "./networks/events.ts";
import { events as nodes } from "./nodes/events.ts";
import { events as placement } from "./placement/events.ts";
import { events as power } from "./power/events.ts";
import { events as secrets } from "./secrets/events.ts";
import { events as services } from "./services/events.ts";
import { events as sleep } from "./sleep/events.ts";
import { events as volumes } from "./volumes/events.ts";
import { type Describe, event, type EventDraft, type Events } from "./event.ts";

const EVENTS: Events = {
  ...access,
  ...applications,
  ...backups,
  ...balancing,
  ...checkpoints,
  ...containers,
  ...failover,
  ...images,
  ...ingress,
  ...invitations,
  ...jobs,
  ...kept,
  ...leaving,
  ...limits,
  ...maintenance,
  ...migrations,
  ...networks,
  ...nodes,
  ...placement,
  ...power,
  ...secrets,
  ...services,
  ...sleep,
  ...volumes,
};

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
