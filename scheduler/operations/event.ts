/** How a resource declares the events of its commands. */

import type { Event } from "../../proto/gen/godwit/v1/api.ts";
import type { CommandName, ValueOf } from "../state/command.ts";
import { type Cluster, nameOf } from "../state/cluster.ts";

/** An event before it gets a time and a number. */
export type EventDraft = Pick<Event, "kind" | "subject" | "message" | "project" | "by">;

/** Runs before the command is applied, so `cluster` still has the state that the command ends. */
export type Describe<V> = (value: V, cluster: Cluster) => EventDraft | EventDraft[];

/** A command that is not listed has no event. */
export type Events = { readonly [C in CommandName]?: Describe<ValueOf<C>> };

/** @param kind a string literal in a file named events.ts, where the tools that list all kinds look for it */
export const event = (kind: string, subject: string, message = ""): EventDraft => ({
  kind,
  subject,
  message,
});

export const containerName = ({ state }: Cluster, id: string): string => {
  const container = state.containers[id];
  return container === undefined ? id : nameOf(container);
};
