/** Finds the ports on which programs of this host listen. */

import { GodwitError } from "../../../shared/error.ts";
import { lastHostPortOf } from "../../../proto/contract/network.ts";
import type { PublishedPort } from "../../../proto/gen/godwit/v1/spec.ts";
import { runTool } from "../../native/run-tool.ts";
import { protocolOf } from "./rules/ports.ts";

interface Listener {
  readonly protocol: string;
  readonly address: string;
  readonly port: number;
}

/** Sockets that listen on both IPv4 and IPv6 have the address "*". Those with only IPv6 are left out. */
export async function listeners(): Promise<Listener[]> {
  const stdout = await runTool("ss", ["--no-header", "--listening", "--tcp", "--udp", "--numeric"]);
  return Array.from(
    stdout.matchAll(/^(tcp|udp) +\S+ +\d+ +\d+ +(\S+):(\d+) /gm),
    ([, protocol = "", address = "", port]) => ({
      protocol,
      address,
      port: Number(port),
    }),
  ).filter(({ address }) => !address.startsWith("["));
}

const isCutOffBy = (port: PublishedPort, listener: Listener): boolean =>
  listener.protocol === protocolOf(port) &&
  listener.port >= port.hostPort &&
  listener.port <= lastHostPortOf(port) &&
  (port.hostAddress === undefined || [port.hostAddress, "0.0.0.0", "*"].includes(listener.address));

/** @throws GodwitError `refused` when a program of the host uses one of the ports: it would be cut off */
export async function checkHostPorts(ports: readonly PublishedPort[]): Promise<void> {
  if (ports.length === 0) return;
  const taken = (await listeners()).find((listener) => ports.some((port) => isCutOffBy(port, listener)));
  if (taken !== undefined)
    throw new GodwitError(
      "refused",
      `port ${taken.port}/${taken.protocol} is in use by a program on the host; publish another port or stop that program`,
    );
}
