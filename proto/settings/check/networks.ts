/** Checks networks, and the network settings of a container. */

import { foreignName, isFullName } from "../../contract/full-names.ts";
import { isName } from "../../contract/ids.ts";
import { isIpv4, overlap, parseRange, rangeOf } from "../../../shared/net/ipv4.ts";
import { MAX_PORT } from "../../contract/limits.ts";
import { CONTAINER_CIDR, DEFAULT_NETWORK, SERVICE_CIDR } from "../../contract/network.ts";
import type { Network } from "../../gen/godwit/v1/network.ts";
import type { Allowance, Membership } from "../../gen/godwit/v1/spec.ts";
import { invalid, quoted } from "../invalid.ts";

const MAX_ADDRESSES = 65_536;
/** Godwit's own ranges, and those that mean something else: this host, loopback, link-local, multicast. */
const RESERVED = [CONTAINER_CIDR, SERVICE_CIDR, "0.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "224.0.0.0/3"];
/** A /64 in its shortest form, from the global or the unique local addresses. */
const PREFIX6 =
  /^([23][0-9a-f]{3}|f[cd][0-9a-f]{2})((:(0|[1-9a-f][0-9a-f]{0,3})){0,2}:[1-9a-f][0-9a-f]{0,3})?::\/64$/;

export const isLan = ({ external, routed }: Pick<Network, "external" | "routed">): boolean =>
  external !== "" || routed;

export const checkName = (what: string, name: string): void => {
  if (!(what === "project" ? isName : isFullName)(name))
    throw invalid(
      `${quoted(name)} is not a valid ${what} name: use 1 to 63 lower-case letters, digits and dashes`,
    );
};

const checkRange = (network: Network): void => {
  const text = network.range;
  const range = parseRange(text);
  if (range === undefined || (!isLan(network) && !text.includes("/")))
    throw invalid(
      `${quoted(text)} is not a range of addresses: use ${isLan(network) ? "FIRST-LAST, such as 192.0.2.50-192.0.2.99" : "a prefix such as 10.1.0.0/24"}`,
    );
  if (range.last - range.first >= MAX_ADDRESSES) throw invalid(`${text} is too large: use at most a /16`);
  if (!isLan(network) && range.last - range.first < 3)
    throw invalid(`${text} is too small: use at least a /30`);
  const reserved = RESERVED.find((one) => overlap(range, rangeOf(one)));
  if (reserved !== undefined) throw invalid(`${text} overlaps ${reserved}, which is reserved`);
};

export const checkNetwork = (network: Network): void => {
  const { external, name, project, range6, routed } = network;
  checkName("network", name);
  if (name === DEFAULT_NETWORK) throw invalid(`the name ${name} stands for the container network`);
  if (project !== "" || !isLan(network)) checkName("project", project);
  const foreign = foreignName("network", name, project);
  if (foreign !== undefined) throw invalid(foreign);
  if (external !== "" && routed) throw invalid("give either an external interface or --routed");
  if (external !== "" && !/^\w[\w.-]{0,14}$/.test(external))
    throw invalid(`${quoted(external)} is not the name of an interface`);
  checkRange(network);
  if (range6 !== "" && !PREFIX6.test(range6))
    throw invalid(
      `${quoted(range6)} is not an IPv6 prefix: use a /64 in its shortest form, such as fd00:1::/64`,
    );
};

export const checkMembership = ({ address, network }: Membership): void => {
  checkName("network", network);
  if (address === "") return;
  if (!isIpv4(address)) throw invalid(`${quoted(address)} is not an IPv4 address`);
  if (network === DEFAULT_NETWORK) throw invalid("addresses of the default network cannot be chosen");
};

export const checkAllowance = ({ from, lastPort, port, protocol, toHosts }: Allowance): void => {
  const name = /^(?:project|service|container):(.*)$/s.exec(from)?.[1] ?? "";
  if (toHosts ? from !== "" : from !== "any" && !isFullName(name))
    throw invalid(
      "a rule needs either from=any, from=project:NAME, from=service:NAME or from=container:NAME, or to=hosts",
    );
  if (port > MAX_PORT || lastPort > MAX_PORT || (lastPort !== 0 && (port === 0 || lastPort < port)))
    throw invalid(`the ports of a rule must be from 1 to ${MAX_PORT}, the lower one first`);
  if (!["", "tcp", "udp"].includes(protocol))
    throw invalid(`unknown protocol ${quoted(protocol)} in a rule: use tcp or udp`);
};
