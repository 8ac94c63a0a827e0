/** Reads the ports that a service publishes. Pure. */

import { MAX_PORT } from "../../../proto/contract/limits.ts";
import { LOOPBACK } from "../../../proto/contract/network.ts";
import type { PublishedPort } from "../../../proto/gen/godwit/v1/spec.ts";
import { isIpv4 } from "../../../shared/net/ipv4.ts";
import { digestOf } from "../../../shared/text/path-name.ts";
import { quoted } from "../../yaml/source.ts";
import type { Value } from "./section.ts";

/** Docker takes a port from about this range if the file names none. */
const CHOSEN = { first: 49_152, count: 11_000 };

function rangeOf(text: string): { first: number; more: number } | undefined {
  const [, first, last = first] = /^(\d{1,5})(?:-(\d{1,5}))?$/.exec(text) ?? [];
  const more = Number(last) - Number(first);
  return more >= 0 && Number(last) <= MAX_PORT ? { first: Number(first), more } : undefined;
}

function partsOf(value: Value): Record<"address" | "published" | "target" | "protocol", string> {
  if (value.tree?.kind === "map") {
    const long = value.section();
    long.ignore("name", "app_protocol", "mode");
    const text = (key: string): string => long.get(key).text() ?? "";
    return {
      address: text("host_ip"),
      published: text("published"),
      target: text("target"),
      protocol: text("protocol"),
    };
  }
  const [sides = "", protocol = ""] = (value.text() ?? "").split(/\/(.*)/s);
  const [target = "", published = "", ...address] = sides.split(":").toReversed();
  return { address: address.toReversed().join(":"), published, target, protocol };
}

/** @param seed The same seed leads to the same choice of a port, so that a second `apply` changes nothing. */
function portOf(value: Value, seed: string): PublishedPort | undefined {
  const parts = partsOf(value);
  const [host, container] = [rangeOf(parts.published || "0"), rangeOf(parts.target)];
  const [address, protocol] = [
    parts.address.replace(/^\[(.*)\]$/s, "$1"),
    parts.protocol.toLowerCase() || "tcp",
  ];
  if (host === undefined || !container?.first)
    return value.mistake(
      `expected ports such as "8080:80" or "127.0.0.1:53:53/udp", found ${quoted(`${parts.published}:${parts.target}`)}`,
    );
  const { more } = container;
  if (host.first !== 0 && more !== 0 && more !== host.more)
    return value.mistake("both sides must have the same number of ports");
  if (protocol !== "tcp" && protocol !== "udp") return value.lose("only TCP and UDP are published");
  if (address.includes(":")) return value.lose("ports are published only on IPv4");
  if (address !== "" && !isIpv4(address)) return value.mistake(`${quoted(address)} is not an IP address`);
  if (address.startsWith("127.") && address !== LOOPBACK)
    return value.lose(`the only loopback address for ports is ${LOOPBACK}`);
  const chosen = Number.parseInt(digestOf(`${seed} ${container.first}`).slice(0, 8), 16);
  const hostPort = host.first || CHOSEN.first + (chosen % CHOSEN.count);
  if (host.first === 0 || host.more !== more)
    value.remark(`${parts.target} is published as port ${hostPort}`);
  return {
    hostPort,
    containerPort: container.first,
    protocol,
    ...(more > 0 && { lastHostPort: hostPort + more }),
    ...(address !== "" && address !== "0.0.0.0" && { hostAddress: address }),
  };
}

export function portsOf(value: Value, seed: string): PublishedPort[] {
  const ports = value.items().flatMap((one) => portOf(one, seed) ?? []);
  return [...new Map(ports.map((port) => [JSON.stringify(port), port])).values()];
}
