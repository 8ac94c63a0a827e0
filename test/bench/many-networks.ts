/**
 * npm run bench -- many-networks, which runs it in a network namespace of its own.
 *
 * Grows a cluster to 5,000 containers in 50 networks, with the real state and directory but without agents. 200 of
 * them have real links and rules on one host. Times one more container there, and the resolver. Asserts nothing.
 */

import { createSocket } from "node:dgram";
import { once } from "node:events";

import dns from "dns-packet";

import { mustRun } from "../../shared/programs/command.ts";
import { DirectoryReader } from "../../proto/contract/directory-reader.ts";
import { OverlayNetwork } from "../../agent/runtime/network/overlay.ts";
import { PacketFilter } from "../../agent/runtime/network/packet-filter.ts";
import { Resolver } from "../../agent/runtime/network/resolver/resolver.ts";
import { Upstream } from "../../agent/runtime/network/resolver/upstream.ts";
import { hostTable } from "../../agent/runtime/network/rules/host-table.ts";
import { linkTable } from "../../agent/runtime/network/rules/link-table.ts";
import { clusterForwards } from "../../agent/runtime/network/rules/ports.ts";
import { DirectoryPage, Network } from "../../proto/gen/godwit/v1/network.ts";
import { Networking } from "../../proto/gen/godwit/v1/spec.ts";
import { DirectorySender } from "../../scheduler/leader/hosts/directory-sender.ts";
import { command } from "../../scheduler/state/command.ts";
import { networkOf } from "../../scheduler/plan/desired.ts";
import { Drive } from "../../scheduler/testing/drive.ts";
import { silent } from "../../scheduler/testing/sample.ts";
import { PORTS } from "../../proto/contract/ports.ts";
import { median, quantile } from "./statistics.ts";
import { printedAtEnd } from "./table.ts";

const [NETWORKS, CONTAINERS, EACH_LOCAL] = [50, 5_000, 25];
const NODE = "10.95.224.1";

await mustRun("ip", ["link", "set", "lo", "up"]);
await new OverlayNetwork("127.0.0.1").configure(networkOf(0), []);
const drive = new Drive("n1");
drive.must(command("connectivitySet", { isolation: true, entry: undefined }));
for (let at = 0; at < NETWORKS; at += 1)
  drive.must(
    command("networkCreated", {
      network: Network.create({ name: `net-${at}`, project: "default", range: "10.1.0.0/24" }),
    }),
  );
const reader = new DirectoryReader();
const sender = new DirectorySender(
  { publish: (_, bytes) => void reader.take(DirectoryPage.decode(bytes)) },
  1,
);
sender.answer(drive.cluster, "n1", reader.position);
using resolver = new Resolver(() => reader.directory, new Upstream([]), silent);
await resolver.listen(NODE);
const filter = new PacketFilter();
const links = new Map<string, string>();

async function answerTimes(): Promise<number[]> {
  await using socket = createSocket("udp4").bind(0, "10.80.0.2");
  const query = dns.encode({ type: "query", questions: [{ type: "A", name: `c-${1 + NETWORKS}` }] });
  const times: number[] = [];
  while (times.length < 150) {
    const beganMs = performance.now();
    socket.send(query, PORTS.resolver, NODE);
    await once(socket, "message");
    times.push(performance.now() - beganMs);
  }
  return times;
}

await mustRun("ip", ["address", "add", "10.80.0.2/32", "dev", "lo"]);
using table = printedAtEnd();
let [scheduling, setting] = [[] as number[], [] as number[]];
for (let number = 1; number <= CONTAINERS; number += 1) {
  const networking = Networking.create({
    networks: [{ network: `net-${(number + Math.floor(number / 500)) % NETWORKS}` }],
  });
  let beganMs = performance.now();
  const { id } = drive.create(number, `c-${number}`, { networking });
  sender.publish(drive.cluster);
  scheduling.push(performance.now() - beganMs);
  const isLocal = number % EACH_LOCAL === 0;
  // The host takes in the others' containers first, so that only one more is timed.
  if (!isLocal && (number + 1) % EACH_LOCAL !== 0) continue;
  if (isLocal) {
    await mustRun("ip", ["link", "add", `gv${number}`, "type", "veth"]);
    links.set(id, `gv${number}`);
  }
  const view = {
    nodeAddress: NODE,
    directory: reader.directory,
    allocations: [],
    links,
    hosts: [],
    peers: [],
    guards: {},
    departed: [],
    listening: [],
    vni: 1,
  };
  beganMs = performance.now();
  await filter.apply([hostTable(view, [], clusterForwards(view.directory)), linkTable(view)]);
  if (isLocal) setting.push(performance.now() - beganMs);
  if (![500, 2_500, CONTAINERS].includes(number)) continue;
  const answers = await answerTimes();
  table.push({
    containers: number,
    "on this host": links.size,
    "scheduler, ms": median(scheduling.slice(-500)),
    "host's rules, ms": median(setting.slice(-20)),
    "resolver, ms": median(answers),
    "its 99 %, ms": quantile(answers, 0.99),
  });
  [scheduling, setting] = [[], []];
}
