/** `network`: creates, lists and removes networks, and changes what holds for all of them. */

import {
  Connectivity,
  type ConnectivitySet,
  type Network,
  type NetworkShared,
} from "../../../proto/gen/godwit/v1/network.ts";
import { type OutputFormat, printFields, printJson, printList, table } from "../output.ts";
import { say } from "../../local/say.ts";
import { lookUpAll } from "../several-names.ts";
import {
  connectivityDocument,
  connectivityFields,
  MEMBER_COLUMNS,
  NETWORK_COLUMNS,
  networkFields,
  networkRow,
  rangesText,
} from "../shape/network.ts";
import { connectApi } from "../../local/connect.ts";

interface Options {
  readonly api?: string;
  readonly output: OutputFormat;
}

export async function createNetwork(network: Network, options: Options): Promise<void> {
  using api = await connectApi(options.api);
  const info = await api.call("createNetwork", network);
  if (options.output === "json") printJson(networkRow(info));
  else say(`${info.network?.name} created: ${rangesText(info.network)}`);
}

export async function listNetworks(options: Options): Promise<void> {
  using api = await connectApi(options.api);
  const { networks } = await api.call("listNetworks", {});
  await printList(options.output, networks, NETWORK_COLUMNS, networkRow);
}

export async function inspectNetwork(name: string, options: Options): Promise<void> {
  using api = await connectApi(options.api);
  const info = await api.call("inspectNetwork", { name });
  if (options.output === "json") return printJson(networkRow(info));
  await printFields(networkFields(info));
  if (info.members.length > 0) process.stdout.write(`\n${await table(info.members, MEMBER_COLUMNS, true)}`);
}

export async function removeNetworks(names: readonly string[], options: Pick<Options, "api">): Promise<void> {
  using api = await connectApi(options.api);
  const found = await lookUpAll(names, {
    kind: "network",
    hint: "'godwit network ls' lists them",
    list: async () => (await api.call("listNetworks", {})).networks.flatMap(({ network }) => network ?? []),
    label: ({ name }) => name,
  });
  for (const name of found) {
    await api.call("removeNetwork", { name });
    say(`${name} removed`);
  }
}

export async function shareNetwork(change: NetworkShared, options: Options): Promise<void> {
  using api = await connectApi(options.api);
  const info = await api.call("shareNetwork", change);
  if (options.output === "json") printJson(networkRow(info));
  else say(`${info.network?.name} is ${change.ends ? "no longer " : ""}shared with ${change.project}`);
}

/** Shows the settings of the cluster, after a change if one is given. */
export async function connectivity(change: ConnectivitySet | undefined, options: Options): Promise<void> {
  using api = await connectApi(options.api);
  if (change !== undefined) await api.call("setConnectivity", change);
  const { connectivity: now = Connectivity.create() } = await api.call("listNetworks", {});
  if (options.output === "json") printJson(connectivityDocument(now));
  else await printFields(connectivityFields(now));
}
