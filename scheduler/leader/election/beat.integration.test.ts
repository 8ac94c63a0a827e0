/** Tests beats that renew the leases of hosts whose agents are busy, with a real log and simulated agents. */

import { expect, test } from "vitest";
import { encodeBeat } from "../../../proto/contract/lease-beat.ts";
import { reportSubject } from "../../../proto/contract/subjects.ts";
import { LeaseBeat, ReportReply } from "../../../proto/gen/godwit/v1/agent.ts";
import { NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import { SimulatedCluster } from "../../testing/cluster.ts";
import { until } from "../../../test/support/until.ts";

const LEASE_MS = 500;

test("beats renew the lease of a host whose agent is busy, but a lost host has to send a report", async () => {
  await using cluster = await SimulatedCluster.start();
  const { agents, s } = await cluster.up(2, { leaseMs: LEASE_MS });
  const [busy] = agents;
  if (busy === undefined) throw new Error("there are no agents");
  const { name } = busy.info;
  const connection = await cluster.connect();
  const beat = async (incarnation = busy.incarnation): Promise<ReportReply> => {
    const known = { votersVersion: 0, withheldEpoch: 0, withheldVersion: 0 };
    const bytes = encodeBeat(LeaseBeat.fromPartial({ incarnation, known }));
    // A leader that doubts that it leads does not answer, so a host asks again.
    const { data } = await until("an answer", () =>
      connection.request(reportSubject(name), bytes, { timeout: LEASE_MS / 2 }).catch(() => undefined),
    );
    return ReportReply.decode(data);
  };
  for (const agent of agents) agent.mute(true);
  const other = agents[1]?.info.name ?? "";
  let last: ReportReply | undefined;
  await until("the silent one to be lost", async () => {
    last = await beat();
    return s.state().nodes[other]?.state === NodeState.LOST;
  });
  expect(last).toMatchObject({
    accepted: true,
    leaseMs: LEASE_MS,
    fencing: true,
    lease: { votersVersion: 0, withheldListed: true, withheld: [other] },
  });
  expect(s.state().nodes[name]?.state).toBe(NodeState.READY);
  await until("a word about the busy one", async () => {
    await beat();
    return s
      .status()
      .warnings.some((line) => line.startsWith(`the agent of ${name} is alive but has not reported`));
  });
  expect(await beat("another")).toMatchObject({ accepted: false });
  await until("it to be lost, too", () => s.state().nodes[name]?.state === NodeState.LOST);
  expect(await beat()).toMatchObject({ accepted: false });
});
