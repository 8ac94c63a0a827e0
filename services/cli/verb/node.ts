/** `node invite`, `node cordon`, `node uncordon`, `node zone`, `node trust` and `node rm`. */

import { GodwitError } from "../../../shared/error.ts";
import type { Invitation } from "../../../proto/gen/godwit/v1/membership.ts";
import type { ApiClient } from "../../client/api-client.ts";
import { type OutputFormat, printJson } from "../output.ts";
import { formatAge } from "../../../shared/text/quantity.ts";
import { lookUpAll } from "../several-names.ts";
import { say } from "../../local/say.ts";
import { connectApi } from "../../local/connect.ts";

export function sayInvitation({ token, validSeconds }: Invitation): void {
  say(
    `Run this on the next host. It works once, within ${formatAge(validSeconds * 1_000)}; 'godwit node invite' prints another.`,
  );
  say(`  godwit join ${token}`);
}

export async function invite(options: {
  readonly api?: string;
  readonly output: OutputFormat;
  readonly valid?: number;
}): Promise<void> {
  if (options.valid === 0) throw new GodwitError("invalid", "--valid must be at least 1s");
  using api = await connectApi(options.api);
  const validSeconds = Math.min(Math.ceil((options.valid ?? 0) / 1_000), 2 ** 31);
  const invitation = await api.call("invite", { validSeconds });
  if (options.output === "json") printJson(invitation);
  else sayInvitation(invitation);
}

export const lookUpNodes = (api: ApiClient, names: readonly string[]) =>
  lookUpAll(names, {
    kind: "node",
    hint: "'godwit node ls' lists them",
    list: async () => (await api.call("listNodes", {})).nodes.map(({ name }) => ({ name })),
    label: ({ name }) => name,
  });

export async function setSchedulable(
  names: readonly string[],
  schedulable: boolean,
  options: { readonly api?: string },
): Promise<void> {
  using api = await connectApi(options.api);
  for (const node of await lookUpNodes(api, names)) {
    const summary = await api.call("setSchedulable", { node, schedulable });
    say(
      schedulable
        ? `${summary.name} uncordoned`
        : `${summary.name} cordoned; its containers keep running, 'godwit node drain ${summary.name}' moves them away`,
    );
  }
}

/** @param zone Name of the zone; an empty text takes the node out of its zone. */
export async function setZone(node: string, zone: string, options: { readonly api?: string }): Promise<void> {
  using api = await connectApi(options.api);
  const summary = await api.call("setNodeZone", { node, zone });
  say(
    summary.zone === ""
      ? `${summary.name} is in no zone; its containers can move only to nodes without a zone`
      : `${summary.name} is in zone ${summary.zone}; its containers can move only to nodes of this zone`,
  );
}

export async function trustKey(node: string, key: Buffer, options: { readonly api?: string }): Promise<void> {
  using api = await connectApi(options.api);
  const summary = await api.call("trustNodeKey", { node, key });
  say(`accepted the new key of ${summary.name}`);
}

/** Command to run on each machine with a nats-server; the path is the one that deploy/systemd uses. */
const PUT_OUT = "/opt/godwit/app/node_modules/.bin/node /opt/godwit/app/deploy/nats/put-out.ts";

export async function removeNode(
  name: string,
  options: { readonly api?: string; readonly isOff: boolean; readonly stolen: boolean },
): Promise<void> {
  using api = await connectApi(options.api);
  const { isOff, stolen } = options;
  const removed = await api.call("removeNode", { node: name, isOff, stolen });
  const { node, placedAnew, returned, waiting } = removed;
  if (stolen) {
    const { servers } = await api.call("status", {});
    const machines = servers.map((server) => server.name).join(", ");
    say(`${node} is marked as stolen: schedulers, the API and all other hosts refuse it from now on`);
    say(
      `Its user still exists on the nats-servers. Run this on each of their machines${machines === "" ? "" : ` (${machines})`}:`,
    );
    say(`  ${PUT_OUT} ${node}`);
    if (waiting.length > 0)
      say(
        `${waiting.join(", ")}: will continue elsewhere once nothing can still run on ${node} ('godwit status' shows when); if the machine is off, run 'godwit node rm --is-off ${node}' to do it now`,
      );
  } else say(`removed node ${node || name}`);
  for (const container of returned) say(`${container} resumed on its source host`);
  for (const container of placedAnew) say(`${container} restarts from its image`);
  for (const notice of removed.notices) say(notice);
}
