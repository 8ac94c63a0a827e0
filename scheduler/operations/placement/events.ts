/** The events of placement, labels and projects. */

import type { Project } from "../../../proto/gen/godwit/v1/log.ts";
import { PlacementStrategy } from "../../../proto/gen/godwit/v1/spec.ts";
import { portText } from "../../../proto/settings/check/placement.ts";
import { formatBytes } from "../../model/quantity.ts";
import { ownerName, withheldAfter } from "../../state/port-owners.ts";
import { containerName, event, type Events } from "../event.ts";
import { sameValue } from "../../../shared/same-value.ts";

const lifted = (before: Project | undefined): string => (before?.isolated ? "no longer isolated" : "");

export const events: Events = {
  nodeLabelsSet({ node, remove, set }) {
    const added = Object.entries(set).map(([key, value]) => `${key}=${value}`);
    return event("node.labelled", node, [...added, ...remove.map((key) => `${key}-`)].join(" "));
  },
  projectSet({ project }, { state }) {
    const {
      containerDiskBytes = 0,
      containerMemoryBytes = 0,
      containerPids,
      isolated,
      name = "",
    } = project ?? {};
    const rule = `isolated, by default with ${formatBytes(containerMemoryBytes)} of memory, ${containerPids} processes and ${formatBytes(containerDiskBytes)} of disk`;
    return event("project.set", name, isolated ? rule : lifted(state.projects[name]));
  },
  projectRemoved: ({ name }, { state }) => event("project.removed", name, lifted(state.projects[name])),
  portsSettled: (settled, cluster) =>
    withheldAfter(cluster, settled)
      .filter((one) => !cluster.state.withheldPorts?.list.some((known) => sameValue(known, one)))
      .map((one) => ({
        ...event(
          "project.port-withheld",
          one.project,
          `port ${one.port && portText(one.port)} belongs to ${ownerName(cluster, one)}`,
        ),
        project: one.project,
      })),
  placementDefaultSet: ({ strategy }) =>
    event("placement.default", strategy === PlacementStrategy.PACK ? "pack" : "spread"),
  containerPreempted({ containerId, forContainerId, node }, cluster) {
    const message = `stopped on ${node} to make room for ${containerName(cluster, forContainerId)}`;
    return event("container.preempted", containerName(cluster, containerId), message);
  },
  allocationReleased({ containerId, node }, cluster) {
    const message = `stopped on ${node}; waits for room on any node`;
    return event("container.released", containerName(cluster, containerId), message);
  },
  containerRested({ containerId, node }, cluster) {
    const message = `stopped on ${node}; waits for room there, because its files are there`;
    return event("container.released", containerName(cluster, containerId), message);
  },
  containerResumed: ({ containerId, node }, cluster) =>
    event("container.placed", containerName(cluster, containerId), `on ${node} again, with its files`),
};
