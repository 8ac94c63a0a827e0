/** These sections of a report come from the API. They have what the caller's roles may see. */

import { type Event, EventFilter } from "../../../proto/gen/godwit/v1/api.ts";
import { describeMessage } from "../../api/audit/about.ts";
import { eventLine } from "../shape/cluster.ts";
import { batchesOf } from "../verb/events.ts";
import { clusterStatus } from "../verb/inspect.ts";
import type { ApiClient } from "../../client/api-client.ts";
import type { Sections } from "./gather.ts";
import { redact, redactText } from "./redact.ts";

const MOVES = 50;
const EVENTS = 2_000;
const EVENTS_MS = 24 * 3_600_000;

const linesOf = (type: string, messages: readonly object[]): string[] =>
  messages.map((message) => describeMessage(type, redact(message)));

export function clusterSections(connecting: Promise<ApiClient>): Sections {
  const ask =
    (read: (api: ApiClient, signal: AbortSignal) => Promise<string[]>) => async (signal: AbortSignal) =>
      await read(await connecting, signal);
  return {
    // Lists leave other projects out without an error, so this section names that gap.
    "the view of all projects": ask(async (api) => {
      const { grants, name } = await api.call("whoAmI", {});
      if (grants.some(({ project }) => project === "")) return [`as ${name}`];
      throw new Error(`${name} has no role for the whole cluster`);
    }),
    status: ask(async (api) => linesOf("ClusterStatus", [await clusterStatus(api)])),
    nodes: ask(async (api) => linesOf("NodeSummary", (await api.call("listNodes", {})).nodes)),
    containers: ask(async (api) => {
      const { containers } = await api.call("listContainers", { node: "" });
      // A long section is truncated, so containers with a message come first.
      containers.sort((a, b) => Number(a.message === "") - Number(b.message === ""));
      return linesOf("ContainerInfo", containers);
    }),
    "recent moves": ask(async (api) => {
      const list = async (id: string) =>
        (await api.call("listMigrations", { id, container: "", limit: MOVES })).migrations;
      // Only the answer for a single move has its trace.
      const moves = await Promise.all((await list("")).map(({ id }) => list(id)));
      return linesOf("MigrationInfo", moves.flat());
    }),
    "recent events": ask(async (api, signal) => {
      await api.findLeader();
      const wanted = { follow: false, sinceMs: Date.now() - EVENTS_MS, filter: EventFilter.create() };
      let last: Event[] = [];
      for await (const batch of batchesOf(api, wanted, signal)) last = [...last, ...batch].slice(-EVENTS);
      return last.map((event) => eventLine({ ...event, message: redactText(event.message) }));
    }),
  };
}
