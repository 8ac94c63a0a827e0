/**
 * Connects a cluster to the machine that it runs on, without a change to the machine's network. slirp4netns turns the
 * packets of the control namespace into ordinary connections of this machine, and listens on 127.0.0.1 for each
 * published port.
 *
 *   node services/dev/uplink.ts DATA_DIR
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { connect } from "node:net";
import type { Readable } from "node:stream";
import { json } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";

import { messageOf } from "../../shared/error.ts";
import { lastHostPortOf } from "../../proto/contract/network.ts";
import { changesOf, listContainers } from "./api.ts";
import { routeOutwards } from "./ip.ts";
import { relayToApis } from "./web-relay.ts";
import { type ClusterPlan, planCluster, UPLINK_CIDR, UPLINK_READY } from "./plan.ts";
import { readRecord } from "./record.ts";

/** slirp4netns looks at each of its sockets for every packet. */
const MAX_PORTS = 1_024;
const AGAIN_MS = 1_000;

const say = (text: string): void => void process.stderr.write(`${text}\n`);

async function startSlirp({ controlNetns, uplinkSocketPath }: ClusterPlan): Promise<void> {
  rmSync(uplinkSocketPath, { force: true });
  const flags = [
    "--configure",
    "--mtu=9000",
    `--cidr=${UPLINK_CIDR}`,
    "--disable-host-loopback",
    "--enable-seccomp",
  ];
  const place = ["--netns-type=path", `/run/netns/${controlNetns}`, "tap0"];
  // slirp4netns exits when this process does, and the other way round.
  const slirp = spawn(
    "slirp4netns",
    [...flags, "--ready-fd=3", "--exit-fd=0", `--api-socket=${uplinkSocketPath}`, ...place],
    {
      stdio: ["pipe", "ignore", "inherit", "pipe"],
    },
  );
  slirp.on("error", (error) => say(`cannot start slirp4netns: ${error.message}`));
  slirp.on("close", () => process.exit(1));
  await once(slirp.stdio[3] as Readable, "data");
}

async function ask(
  socketPath: string,
  execute: string,
  given: object,
): Promise<{ return?: { id?: number } }> {
  const socket = connect({ path: socketPath, signal: AbortSignal.timeout(5_000) });
  socket.end(JSON.stringify({ execute, arguments: given }));
  return (await json(socket)) as { return?: { id?: number } };
}

/** @param open the number that slirp4netns has given each port, such as "8080/tcp"; undefined if it could not listen */
async function forwardPorts(
  { api, uplinkSocketPath }: ClusterPlan,
  open: Map<string, number | undefined>,
): Promise<void> {
  const all = new Set<string>();
  for (const { desired, spec } of await listContainers(api))
    for (const port of desired === "running" ? (spec?.ports ?? []) : [])
      for (
        let number = port.hostPort;
        number <= lastHostPortOf(port) && port.hostAddress === undefined;
        number += 1
      )
        all.add(`${number}/${port.protocol || "tcp"}`);
  for (const [text, id] of open) {
    if (all.has(text)) continue;
    if (id !== undefined) await ask(uplinkSocketPath, "remove_hostfwd", { id });
    open.delete(text);
  }
  for (const text of all.difference(open)) {
    if (open.size >= MAX_PORTS) return say(`only ${MAX_PORTS} ports answer on localhost`);
    const [port, proto] = [Number.parseInt(text, 10), text.slice(-3)];
    const answer = await ask(uplinkSocketPath, "add_hostfwd", {
      proto,
      host_addr: "127.0.0.1",
      host_port: port,
      guest_port: port,
    });
    open.set(text, answer.return?.id);
    say(
      answer.return === undefined
        ? `cannot listen on localhost:${text}; is it in use?`
        : `listening on localhost:${text}`,
    );
  }
}

const record = readRecord(process.argv[2] ?? "");
if (record === undefined) throw new Error("the cluster is down");
const plan = planCluster(record.dataDir, record.nodeCount, record.schedulerCount);
await startSlirp(plan);
await routeOutwards(plan);
await relayToApis(plan);
say(UPLINK_READY);
const open = new Map<string, number | undefined>();
for (let fault = ""; ; await delay(AGAIN_MS))
  try {
    for await (const _ of changesOf(plan.api)) await forwardPorts(plan, open);
  } catch (error) {
    if (messageOf(error) !== fault) say(`waiting for the API: ${(fault = messageOf(error))}`);
  }
