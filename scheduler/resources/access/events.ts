/** Translates log commands about access and secrets into events, and finds the project that an event concerns. */

import { grantsText, projectOfSpec } from "../../../proto/contract/rights.ts";
import { kindOf } from "../../../proto/contract/secrets.ts";
import type { Command } from "../../../proto/gen/godwit/v1/log.ts";
import type { Cluster } from "../../state/cluster.ts";
import { happening, type Happening } from "../event.ts";

export const accessHappenings = (command: Command["command"]): Happening[] => {
  switch (command?.$case) {
    case "bindingSet": {
      const { grants = [], subject = "" } = command.value.binding ?? {};
      return [happening("access.set", subject, grantsText(grants))];
    }
    case "bindingRemoved":
      return [happening("access.removed", command.value.subject)];
    case "secretSet":
    case "secretRemoved": {
      const { secret } = command.value;
      if (secret === undefined) return [];
      const kind = `${kindOf(secret)}.${command.$case === "secretSet" ? "set" : "removed"}`;
      return [{ ...happening(kind, secret.name), project: secret.project }];
    }
    default:
      return [];
  }
};

/** Returns undefined for events of the cluster and its hosts, and if the event's subject does not exist. */
export const projectOfHappening = (
  { index, state }: Cluster,
  { kind, subject }: Happening,
): string | undefined => {
  switch (kind.split(".", 1)[0]) {
    case "container":
    case "migration":
    case "checkpoint":
    case "backup":
      return projectOfSpec(state.containers[index.idByName.get(subject) ?? ""]?.spec);
    case "service":
      return projectOfSpec(state.services[subject]?.spec?.template);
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
