import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { LeaderClock } from "../../../proto/contract/leader-clock.ts";
import { encodeBeat } from "../../../proto/contract/lease-beat.ts";
import { reportSubject } from "../../../proto/contract/subjects.ts";
import { type LeaderTime, LeaseBeat, Report, ReportReply } from "../../../proto/gen/godwit/v1/agent.ts";
import { NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import type { Incoming } from "../../log/link.ts";
import { command } from "../../state/command.ts";
import { planLeases } from "../../plan/observe.ts";
import { Drive } from "../../testing/drive.ts";
import { sampleNode, silent } from "../../testing/sample.ts";
import { DesiredSender } from "./desired-sender.ts";
import { DirectorySender } from "./directory-sender.ts";
import { ReportService } from "./report-service.ts";
import { Reports } from "./reports.ts";

const LEASE_MS = 6_000;
const NOW_MS = 100_000;
const known = { votersVersion: 0, withheldEpoch: 0, withheldVersion: 0 };

/** A leader of epoch 1 that has heard nobody so far, and whose clock stands still. */
function leaderOf(leads: boolean, ...nodes: string[]) {
  const drive = new Drive(...nodes);
  const { cluster } = drive;
  const reports = new Reports(LEASE_MS, 0);
  let take: (message: Incoming) => void = () => undefined;
  const service = new ReportService({
    link: {
      subscribe: (_, callback) => {
        take = callback;
        return { [Symbol.dispose]: () => undefined };
      },
    },
    cluster,
    reports,
    sender: new DesiredSender({ maxPayloadBytes: 1_048_576, publish: () => undefined }, 1, () => undefined),
    directory: new DirectorySender({ publish: () => undefined }, 1),
    propose: (one) => Promise.resolve(drive.try(one)),
    leading: () => leads,
    isUpgrading: () => false,
    leaseMs: LEASE_MS,
    nowMs: () => NOW_MS,
    machine: { monotonicMs: () => NOW_MS, soon: () => ({ [Symbol.dispose]: () => undefined }) },
    logger: silent,
    onReport: () => undefined,
  });
  return {
    cluster,
    reports,
    async send(name: string, data: Uint8Array): Promise<ReportReply | undefined> {
      let reply: ReportReply | undefined;
      take({
        subject: reportSubject(name),
        data,
        respond: (bytes) => void (reply = ReportReply.decode(bytes)),
      });
      await setImmediate();
      return reply;
    },
    lose: (node: string) =>
      drive.must(command("nodeStateChanged", { node, state: NodeState.LOST, reason: "" })),
    isRenewed: (name: string) => reports.leaseUntilMs(name) === NOW_MS + LEASE_MS,
    isReady: (name: string) => cluster.state.nodes[name]?.state === NodeState.READY,
    [Symbol.dispose]: () => service[Symbol.dispose](),
  };
}

const beat = (name: string, sentAt?: LeaderTime, incarnation = `i-${name}`): Uint8Array =>
  encodeBeat(LeaseBeat.fromPartial({ incarnation, known, sentAt }));
const report = (name: string, sentAt?: LeaderTime, rest: Partial<Report> = {}): Uint8Array =>
  Report.encode(
    Report.fromPartial({ info: sampleNode(name), incarnation: `i-${name}`, sentAt, ...rest }),
  ).finish();
const ago = (ms: number): LeaderTime => ({ leaderEpoch: 1, ms: NOW_MS - ms });

test("a leader that may have been replaced answers no reports, but records which hosts it has heard", async () => {
  const nodes = ["n1", "n2", "n3", "n4", "n5"];
  using leader = leaderOf(false, ...nodes);
  const answers = [
    await leader.send("n1", beat("n1", ago(0))),
    await leader.send("n2", report("n2")),
    // A beat from another machine that claims the name does not show that this host is up.
    await leader.send("n3", beat("n3", ago(0), "another")),
    await leader.send("n4", Buffer.from("no report")),
    await leader.send("n5", report("n5", ago(57_000))),
  ];
  expect(answers.filter(Boolean)).toEqual([]);
  expect(nodes.filter(leader.isRenewed)).toEqual(["n1", "n2"]);
});

test.for<[string, LeaderTime | undefined, boolean]>([
  ["half a lease old", ago(3_000), true],
  ["of an agent before 0.5", undefined, true],
  ["older than half a lease", ago(3_001), false],
  ["dated far in the future", ago(-57_000), false],
  ["dated by another leader's clock", { leaderEpoch: 2, ms: NOW_MS }, false],
  ["dated by no leader's clock", new LeaderClock().at(NOW_MS), false],
])("a message that is %s", async ([, sentAt, counts]) => {
  using leader = leaderOf(true, "n1", "n2", "n3");
  leader.lose("n3");
  const answers = [await leader.send("n1", beat("n1", sentAt))];
  for (const name of ["n2", "n3", "n4"]) answers.push(await leader.send(name, report(name, sentAt)));
  for (const answer of answers) expect(answer).toMatchObject({ accepted: counts, fullWanted: !counts });
  expect(["n1", "n2", "n3", "n4"].map(leader.isRenewed)).toEqual([counts, counts, counts, counts]);
  expect(["n3", "n4"].map(leader.isReady)).toEqual([counts, counts]);
});

test("a refusal tells a host the leader's time, whatever its own clock shows", async () => {
  using leader = leaderOf(true, "n1");
  const clock = new LeaderClock();
  clock.set(7, (await leader.send("n1", beat("n1", clock.at(7))))?.answeredAt);
  expect(await leader.send("n1", beat("n1", clock.at(9)))).toMatchObject({ accepted: true });
});

test("a lost agent before 0.5 is back only with the full report that it is asked for", async () => {
  using leader = leaderOf(true, "n1");
  await leader.send("n1", report("n1", undefined, { session: 1, number: 1 }));
  leader.lose("n1");
  const stuck = report("n1", undefined, { session: 1, number: 2, base: 1 });
  expect(await leader.send("n1", stuck)).toMatchObject({ accepted: false, fullWanted: true });
  expect(leader.isReady("n1")).toBe(false);
  await leader.send("n1", report("n1", undefined, { session: 1, number: 3 }));
  expect(leader.isReady("n1")).toBe(true);
});

test("the extra time after an outage of the leader does not bring a lost host back", async () => {
  using leader = leaderOf(true, "n1");
  await leader.send("n1", report("n1", ago(0)));
  leader.lose("n1");
  const planAt = (nowMs: number) =>
    planLeases(leader.cluster, leader.reports, { leaseMs: LEASE_MS, names: ["n1"], nowMs });
  expect(planAt(NOW_MS)).toHaveLength(1);
  leader.reports.grace(NOW_MS + 57_000);
  expect(planAt(NOW_MS + 57_000)).toEqual([]);
});
