/** Shows networks as JSON and as tables. Pure. */

import {
  type Connectivity,
  Network,
  type NetworkInfo,
  type NetworkMember,
} from "../../../proto/gen/godwit/v1/network.ts";
import type { Column } from "../output.ts";
import { dash, textOrNull, timeOrNull } from "../../text/words.ts";

const NONE = Network.create();

const kindOf = ({ external, routed }: Network): string =>
  routed ? "routed" : external === "" ? "private" : "lan";
export const rangesText = ({ range, range6 }: Network = NONE): string =>
  [range, range6].filter(Boolean).join(", ");

export const networkRow = ({ members, network = NONE }: NetworkInfo): Record<string, unknown> => ({
  name: network.name,
  kind: kindOf(network),
  project: textOrNull(network.project),
  sharedWith: network.guests?.projects ?? [],
  range: network.range,
  range6: textOrNull(network.range6),
  external: textOrNull(network.external),
  containers: members.map(({ address, address6, container }) => ({
    name: container,
    address,
    address6: textOrNull(address6),
  })),
  createdAt: timeOrNull(network.createdAtMs),
});

const FIELDS: readonly (readonly [title: string, (network: Network) => string])[] = [
  ["Name", ({ name }) => name],
  ["Kind", kindOf],
  ["Project", ({ project }) => project || "all"],
  ["Range", rangesText],
  ["Interface", ({ external }) => dash(external)],
];

export const networkFields = ({ network = NONE }: NetworkInfo): (readonly [string, string])[] => [
  ...FIELDS.map(([title, text]) => [title, text(network)] as const),
  ...(network.guests?.projects[0] ? [["Shared with", network.guests.projects.join(", ")] as const] : []),
];

export const NETWORK_COLUMNS: readonly Column<NetworkInfo>[] = [
  ...FIELDS.map(([title, text]) => ({
    title: title.toUpperCase(),
    cell: ({ network = NONE }: NetworkInfo) => text(network),
  })),
  { title: "CONTAINERS", cell: ({ members }) => String(members.length), right: true },
];

export const MEMBER_COLUMNS: readonly Column<NetworkMember>[] = [
  { title: "CONTAINER", cell: ({ container }) => container },
  { title: "ADDRESS", cell: ({ address, address6 }) => [address, address6].filter(Boolean).join(", ") },
];

export const connectivityDocument = ({
  encryption = false,
  entry,
  isolation,
}: Connectivity): Record<string, unknown> => ({
  isolation,
  encryption,
  entry:
    entry === undefined
      ? null
      : { network: entry.lan?.network, address: entry.lan?.address, node: textOrNull(entry.node) },
});

export const connectivityFields = ({
  encryption,
  entry,
  isolation,
}: Connectivity): (readonly [string, string])[] => [
  ["Isolation", isolation ? "on" : "off"],
  ["Encryption", encryption ? "on" : "off"],
  [
    "Entry address",
    entry?.lan === undefined
      ? "none"
      : `${entry.lan.address} (${entry.lan.network}), on ${entry.node || "no node yet"}`,
  ],
];
