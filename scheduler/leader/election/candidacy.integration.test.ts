import { expect, test } from "vitest";
import type { LogStore } from "../../log/log-store.ts";
import { thisMachine } from "../../log/machine.ts";
import { until } from "../../../test/support/until.ts";
import { LogMembers } from "../../testing/log-members.ts";
import { silent } from "../../testing/sample.ts";
import { Candidacy } from "./candidacy.ts";

/** A log that appends at once, but does not answer before `until` is resolved. */
const silentUntil = (real: LogStore, until: Promise<void>): LogStore => ({
  bounds: () => real.bounds(),
  readOne: (sequence) => real.readOne(sequence),
  read: (from, to) => real.read(from, to),
  trimBefore: (sequence) => real.trimBefore(sequence),
  append: async (bytes, expectedLast) => {
    const result = await real.append(bytes, expectedLast);
    await until;
    return result;
  },
});

test("a candidate leads once it finds its election in the log, even if the append timed out", async () => {
  await using members = await LogMembers.start();
  const answered = Promise.withResolvers<void>();
  const { committer, log } = await members.member("s1", {
    deadlineMs: 100,
    wrap: (real) => silentUntil(real, answered.promise),
  });
  const heard: string[] = [];
  const given: unknown[] = [];
  const stand = committer.stand.bind(committer);
  committer.stand = () =>
    stand().catch((error: unknown) => {
      given.push(error);
      throw error;
    });
  const candidacy = members.stack.use(
    new Candidacy({
      id: "s1",
      leaseMs: 300,
      beatMs: 20,
      committer,
      askLeader: () => Promise.resolve("silence"),
      machine: thisMachine(),
      logger: silent,
      onElected: () => heard.push("elected"),
    }),
  );
  // The candidate believes that s2 leads, so it watches, and stands when it hears nothing more of s2.
  candidacy.signOfLife();
  committer.replica.cluster.state.leaderId = "s2";
  await candidacy.begin();
  await until("its entry to be in the log", async () => (await log.bounds()).last === 1);
  await until("nobody to wait for it", () => given.length > 0);
  expect(given).toMatchObject([
    { code: "unavailable", message: expect.stringMatching(/not known whether the change was made/) },
  ]);
  expect(heard).toEqual([]);
  answered.resolve();
  await until("it to learn that it leads", () => heard.length > 0);
  expect(committer.leading).toBe(true);
});
