import { expect, test } from "vitest";
import { encodeBeat } from "../../../proto/contract/lease-beat.ts";
import { reportSubject } from "../../../proto/contract/subjects.ts";
import { LeaseBeat, Report } from "../../../proto/gen/godwit/v1/agent.ts";
import type { Incoming } from "../../log/link.ts";
import { Drive } from "../../testing/drive.ts";
import { sampleNode, silent } from "../../testing/sample.ts";
import { DesiredSender } from "./desired-sender.ts";
import { DirectorySender } from "./directory-sender.ts";
import { ReportService } from "./report-service.ts";
import { Reports } from "./reports.ts";
import { SINCE } from "../../state/log-version.ts";

const LEASE_MS = 1_000;

test("a leader that may have been replaced answers no reports, but records which hosts it has heard", () => {
  const { cluster } = new Drive("n1", "n2", "n3", "n4");
  const reports = new Reports(LEASE_MS, 0);
  let take: (message: Incoming) => void = () => undefined;
  const nowMs = 10_000;
  const answers: Uint8Array[] = [];
  using _service = new ReportService({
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
    propose: () => Promise.reject(new Error("nothing is written to the log")),
    leading: () => false,
    logVersion: () => SINCE.v0_2,
    leaseMs: LEASE_MS,
    nowMs: () => nowMs,
    machine: { monotonicMs: () => nowMs, soon: () => ({ [Symbol.dispose]: () => undefined }) },
    logger: silent,
    onReport: () => undefined,
  });
  const send = (name: string, data: Uint8Array): void =>
    take({ subject: reportSubject(name), data, respond: (bytes) => void answers.push(bytes) });
  const incarnationOf = (name: string): string => cluster.state.nodes[name]?.incarnation ?? "";
  const known = { votersVersion: 0, withheldEpoch: 0, withheldVersion: 0 };

  send("n1", encodeBeat(LeaseBeat.fromPartial({ incarnation: incarnationOf("n1"), known })));
  const report = { info: sampleNode("n2"), incarnation: incarnationOf("n2") };
  send("n2", Report.encode(Report.fromPartial(report)).finish());
  // A beat from another machine that claims the name does not show that this host is up.
  send("n3", encodeBeat(LeaseBeat.fromPartial({ incarnation: "another", known })));
  send("n4", Buffer.from("no report"));

  expect(answers).toEqual([]);
  const heard = ["n1", "n2", "n3", "n4"].filter((name) => reports.leaseUntilMs(name) === nowMs + LEASE_MS);
  expect(heard).toEqual(["n1", "n2"]);
});
