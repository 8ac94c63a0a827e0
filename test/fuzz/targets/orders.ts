/** Fuzzes a leader's orders and answers, which a host's agent takes in. */

import { Orders } from "../../../proto/contract/orders.ts";
import { Desired, ReportReply, Role } from "../../../proto/gen/godwit/v1/agent.ts";
import { DesiredState } from "../../../proto/gen/godwit/v1/log.ts";
import { Lease } from "../../../agent/fence/lease.ts";
import { environmentOf, ociConfig, stopSignalOf } from "../../../agent/runtime/container/bundle.ts";
import { idOf } from "../../../scheduler/testing/drive.ts";
import { sampleImage, sampleSpec } from "../../../scheduler/testing/sample.ts";
import { holds, joinParts, partsOf, type Target } from "../target.ts";

const decoded = <T>(message: { decode(bytes: Uint8Array): T }, bytes: Uint8Array): T | undefined => {
  try {
    return message.decode(bytes);
  } catch {
    return undefined; // ignored, as in node.ts and thread.ts
  }
};

function follow(orders: Orders, desired: Desired): void {
  const before = { epoch: orders.leaderEpoch, revision: orders.revision };
  const taken = orders.take(desired);
  const isNewer =
    orders.leaderEpoch > before.epoch ||
    (orders.leaderEpoch === before.epoch && orders.revision > before.revision);
  holds(isNewer === (taken.kind === "taken"), "only newer orders are followed");
  if (taken.kind !== "taken") return;
  for (const id of taken.changed) holds(orders.allocations.has(id), "what has changed is known");
  for (const id of taken.gone) holds(!orders.allocations.has(id), "what has gone is not");
  for (const [id, { image, spec }] of orders.allocations) {
    holds(/^[0-9a-f]{16}$/.test(id), "a container's id becomes the name of a folder");
    if (spec === undefined || image?.config === undefined) continue;
    environmentOf(spec, image.config);
    stopSignalOf(spec, image.config);
    const paths = { rootfs: "/r", provided: [], usernsPath: "/u", netnsPath: "/n", cgroupsPath: "/c" };
    const user = { uid: 0, gid: 0, additionalGids: [] };
    JSON.stringify(ociConfig({ spec, image: image.config, user, mostOpenFiles: 1_024, ...paths }));
  }
}

export const target: Target = {
  check: (input) => {
    const orders = new Orders();
    const lease = new Lease("n1", undefined, true);
    let atMs = 1_000;
    for (const part of partsOf(input)) {
      atMs += 1_000;
      const desired = decoded(Desired, part);
      if (desired !== undefined) follow(orders, desired);
      const reply = decoded(ReportReply, part);
      if (reply === undefined) continue;
      if (lease.granted(atMs, reply)) holds((lease.deadlineMs ?? 0) > 0, "a granted lease has an end");
      lease.ask(atMs + 9_000);
      lease.whyEnded(atMs);
      if (reply.desired !== undefined) follow(orders, reply.desired);
      orders.hasMissed(reply);
    }
  },
  seeds: () => {
    const image = {
      ...sampleImage(),
      config: { entrypoint: ["a"], cmd: [], env: ["A=b"], workingDir: "", user: "", stopSignal: "" },
    };
    const allocation = {
      containerId: idOf(1),
      epoch: 1,
      role: Role.OWNER,
      desired: DesiredState.RUNNING,
      spec: sampleSpec("web", { env: { GODEBUG: "x=1" }, stopSignal: "SIGRTMIN+3" }),
      image,
    };
    const full = Desired.fromPartial({
      leaderEpoch: 1,
      revision: 1,
      allocations: [allocation],
      peers: [{ node: "n2", underlayAddress: "10.0.0.2", leasePort: 4_223, streamKey: Buffer.alloc(32, 1) }],
      network: { vni: 7, cidr: "10.80.0.0/12", nodeAddress: "10.80.0.1/12", mtu: 1_450 },
    });
    const part = (number: number): Desired => ({ ...full, revision: 2, base: 1, parts: 2, part: number });
    const reply = ReportReply.fromPartial({
      accepted: true,
      leaseMs: 15_000,
      leaderEpoch: 1,
      fencing: true,
      desired: { ...full, revision: 3, removedAllocations: [idOf(1)], base: 2, allocations: [] },
      desiredRevision: 4,
      lease: {
        voters: { version: 1, nodes: ["n1", "n2", "n3"] },
        votersVersion: 1,
        withheldVersion: 1,
        withheldListed: true,
        withheld: ["n2"],
      },
    });
    const encoded = [full, part(0), part(1)].map((one) => Desired.encode(one).finish());
    return [joinParts(encoded), joinParts([...encoded, ReportReply.encode(reply).finish()])];
  },
};
