/** Checks a container's placement rules and published ports. */

import { isIpv4 } from "../../../shared/net/ipv4.ts";
import { MAX_PORT } from "../../contract/limits.ts";
import { isLoopbackPort, lastHostPortOf, LOOPBACK } from "../../contract/network.ts";
import type { Constraint, LabelMatch, PublishedPort } from "../../gen/godwit/v1/spec.ts";
import { invalid, quoted, checkCount } from "../invalid.ts";
import { isLabelKey, MAX_LABEL_VALUE, isConstraintKey } from "../../contract/node-labels.ts";
import { PORTS } from "../../contract/ports.ts";

const MAX_RULES = 32;
const MAX_PORTS = 64;
const MAX_PORTS_IN_RANGES = 16_384;

const CONSTRAINT = "a constraint";

const checkLabel = (what: string, { key, value }: Constraint | LabelMatch): void => {
  if (!(what === CONSTRAINT ? isConstraintKey(key) : isLabelKey(key)))
    throw invalid(
      `${quoted(key)} is not a valid label name for ${what}: use letters, digits, ".", "_", "/" and "-"`,
    );
  if (value.length > MAX_LABEL_VALUE || value.includes("\0"))
    throw invalid(
      `the value of ${key} in ${what} is longer than ${MAX_LABEL_VALUE} characters or contains a NUL`,
    );
};

export const portText = ({ hostPort, lastHostPort, protocol }: PublishedPort): string =>
  `${hostPort}${lastHostPort === undefined ? "" : `-${lastHostPort}`}/${protocol === "udp" ? "udp" : "tcp"}`;

/** Whether two published ports have a host port in common, whatever their host addresses are. */
export const portsOverlap = (a: PublishedPort, b: PublishedPort): boolean =>
  (a.protocol === "udp") === (b.protocol === "udp") &&
  a.hostPort <= lastHostPortOf(b) &&
  b.hostPort <= lastHostPortOf(a);

const TUNNEL: PublishedPort = { hostPort: PORTS.vxlan, containerPort: PORTS.vxlan, protocol: "udp" };

const checkPort = (port: PublishedPort): void => {
  const { containerPort, hostAddress, hostPort, protocol } = port;
  const more = lastHostPortOf(port) - hostPort;
  for (const number of [hostPort, containerPort, hostPort + more, containerPort + more])
    if (!Number.isInteger(number) || number < 1 || number > MAX_PORT)
      throw invalid(`${number} is not a port number: use 1 to ${MAX_PORT}`);
  if (more < 0) throw invalid(`the range of ports ${portText(port)} ends before it begins`);
  if (protocol !== "" && protocol !== "tcp" && protocol !== "udp")
    throw invalid(`unknown protocol ${quoted(protocol)} for a published port: use tcp or udp`);
  if (
    hostAddress !== undefined &&
    !isLoopbackPort(port) &&
    (!isIpv4(hostAddress) || /^(0|127)\./.test(hostAddress))
  )
    throw invalid(
      `${quoted(hostAddress)} cannot lead to a container: use an IPv4 address of a node, or ${LOOPBACK}`,
    );
  if (portsOverlap(port, TUNNEL))
    throw invalid(`host port ${portText(TUNNEL)} is reserved for the container network: choose another one`);
};

export const checkPorts = (ports: readonly PublishedPort[]): void => {
  checkCount("published ports", ports.length, MAX_PORTS);
  for (const [at, port] of ports.entries()) {
    checkPort(port);
    if (ports.slice(0, at).some((other) => portsOverlap(port, other)))
      throw invalid(`host port ${portText(port)} is published twice`);
  }
  const count = ports.reduce((sum, port) => sum + lastHostPortOf(port) - port.hostPort + 1, 0);
  checkCount("ports in ranges", count, MAX_PORTS_IN_RANGES);
};

export const checkConstraints = (constraints: readonly Constraint[]): void => {
  checkCount("constraints", constraints.length, MAX_RULES);
  for (const constraint of constraints) checkLabel(CONSTRAINT, constraint);
};

export const checkMatches = (what: string, matches: readonly LabelMatch[]): void => {
  checkCount(`${what} labels`, matches.length, MAX_RULES);
  for (const match of matches) checkLabel(what, match);
};
