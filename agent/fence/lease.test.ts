import * as fc from "fast-check";
import { describe, expect, test } from "vitest";

import { quorum, vouchMs } from "../../proto/contract/vouching.ts";
import { LeaseTerms } from "../../proto/gen/godwit/v1/agent.ts";
import { beatEveryMs } from "./beat.ts";
import { type Grant, Lease } from "./lease.ts";

const LEASE_MS = 15_000;
const VOUCH_MS = vouchMs(LEASE_MS);
const NAMES = ["n1", "n2", "n3", "n4", "n5"];

interface Told extends Partial<Omit<Grant, "lease">> {
  readonly voters?: readonly string[];
  readonly votersVersion?: number;
  readonly withheld?: readonly string[];
  readonly withheldVersion?: number;
}

/** A leader's full answer, with all lists. */
const grant = ({
  voters = ["n1", "n2", "n3"],
  votersVersion = 1,
  withheld = [],
  withheldVersion = 1,
  ...more
}: Told = {}): Grant => ({
  leaderEpoch: 1,
  leaseMs: LEASE_MS,
  fencing: true,
  lease: LeaseTerms.fromPartial({
    voters: { version: votersVersion, nodes: [...voters] },
    votersVersion,
    withheldVersion,
    withheldListed: true,
    withheld: [...withheld],
  }),
  ...more,
});

/** A leader's answer to a host that has its lists already. */
const shortGrant = (votersVersion: number, withheldVersion: number, leaderEpoch = 1): Grant => ({
  ...grant(),
  leaderEpoch,
  lease: LeaseTerms.fromPartial({ votersVersion, withheldVersion }),
});

const store = (lease: Lease): void => {
  if (lease.unstored !== undefined) lease.stored(lease.unstored);
};

/** A host that a leader has answered at time 0. */
function host(name: string, first: Told = {}): Lease {
  const lease = new Lease(name, undefined, false);
  lease.granted(0, grant(first));
  store(lease);
  return lease;
}

describe("a host that no leader answers", () => {
  test.each([6_000, 8_000, 15_000, 60_000])(
    "sends beats while half of a lease of %d ms and a new connection still fit into the rest",
    (leaseMs) => {
      const lease = host("n1", { leaseMs });
      expect(lease.needsBeat(leaseMs / 2 - 1_000 - beatEveryMs(leaseMs))).toBe(true);
      expect(lease.needsBeat(1_100)).toBe(false);
    },
  );

  test("asks the other voters once its lease has not been renewed for a while, and then every second", () => {
    const lease = host("n1");
    expect(lease.deadlineMs).toBe(LEASE_MS);
    expect(lease.ask(5_999)).toBeUndefined();
    expect(lease.ask(6_000)).toMatchObject({ round: 1, voters: ["n2", "n3"] });
    expect(lease.ask(6_900)).toBeUndefined();
    expect(lease.ask(7_000)).toMatchObject({ round: 2, voters: ["n2", "n3"] });
    lease.granted(7_000, grant());
    expect(lease.ask(8_000)).toBeUndefined();
  });

  test.each<[string, string, string[], string[], number]>([
    [
      "extends the lease of one of three voters if another one vouches",
      "n1",
      ["n1", "n2", "n3"],
      ["n2"],
      17_000,
    ],
    [
      "does not extend the lease of a non-voter if only one of three voters vouches",
      "n9",
      ["n1", "n2", "n3"],
      ["n2"],
      LEASE_MS,
    ],
    [
      "extends the lease of a non-voter if two of three voters vouch",
      "n9",
      ["n1", "n2", "n3"],
      ["n2", "n1"],
      17_000,
    ],
    [
      "does not extend the lease of one of two voters if the other does not vouch",
      "n1",
      ["n1", "n2"],
      [],
      LEASE_MS,
    ],
    ["extends the lease of one of two voters if the other vouches", "n1", ["n1", "n2"], ["n2"], 17_000],
    ["extends the lease of the only voter without any vouch", "n1", ["n1"], [], 17_000],
    ["ignores a vouch from a node that is not a voter", "n1", ["n1", "n2", "n3"], ["n4"], LEASE_MS],
    ["counts each voter only once", "n9", ["n1", "n2", "n3"], ["n2", "n2"], LEASE_MS],
  ])("%s", (_, name, voters, vouching, deadlineMs) => {
    const lease = host(name, { voters });
    const question = lease.ask(12_000);
    expect(question?.voters).toEqual(voters.filter((one) => one !== name));
    for (const voter of vouching) lease.vouched(question?.round ?? 0, voter);
    expect(lease.deadlineMs).toBe(deadlineMs);
  });

  test("does not add up the vouches for different questions", () => {
    const lease = host("n9");
    const first = lease.ask(12_000)?.round ?? 0;
    const second = lease.ask(13_000)?.round ?? 0;
    lease.vouched(first, "n1");
    lease.vouched(second, "n2");
    expect(lease.deadlineMs).toBe(LEASE_MS);
    lease.vouched(first, "n3");
    expect(lease.deadlineMs).toBe(12_000 + VOUCH_MS);
    lease.vouched(99, "n1");
    lease.vouched(99, "n2");
    expect(lease.deadlineMs).toBe(12_000 + VOUCH_MS);
  });

  test("replaces the deadline inherited from the fence with that of its lease once a leader answers", () => {
    const lease = new Lease("n1", { leaseMs: LEASE_MS, leaderEpoch: 1 }, false);
    // The fence stays open for this long on a host without containers.
    lease.inherit(60_000);
    expect(lease.deadlineMs).toBe(60_000);
    lease.granted(1_000, grant());
    expect(lease.deadlineMs).toBe(1_000 + LEASE_MS);
    lease.granted(500, grant());
    expect(lease.deadlineMs).toBe(1_000 + LEASE_MS);
  });

  test("asks nobody if fencing is off, or if the scheduler names no voters", () => {
    const never = host("n1", { fencing: false });
    expect([never.deadlineMs, never.ask(60_000)]).toEqual([Infinity, undefined]);
    const old = host("n1");
    old.granted(1_000, { leaderEpoch: 2, leaseMs: LEASE_MS, fencing: true, lease: undefined });
    expect([old.deadlineMs, old.ask(60_000)]).toEqual([16_000, undefined]);
    expect(old.vouchesFor("n2")).toBe(false);
  });
});

describe("a leader's answer", () => {
  test("is ignored if the leader was deposed", () => {
    const lease = host("n1", { leaderEpoch: 5 });
    expect(lease.granted(9_000, grant({ leaderEpoch: 4 }))).toBe(false);
    expect(lease.deadlineMs).toBe(LEASE_MS);
    expect(lease.granted(9_000, grant({ leaderEpoch: 5 }))).toBe(true);
    expect(lease.deadlineMs).toBe(24_000);
  });
  test("does not shorten the lease if it arrives out of order, but applies changed terms at once", () => {
    const lease = host("n1");
    lease.granted(2_000, grant());
    lease.granted(1_000, grant());
    expect(lease.deadlineMs).toBe(17_000);
    lease.granted(2_100, grant({ leaseMs: 6_000 }));
    expect(lease.deadlineMs).toBe(8_100);
    lease.granted(2_200, grant({ fencing: false }));
    expect(lease.deadlineMs).toBe(Infinity);
    lease.granted(2_300, grant());
    expect(lease.deadlineMs).toBe(17_300);
  });
});

describe("a voter", () => {
  test("stops vouching for a withheld host at once, and confirms the list once it is on disk", () => {
    const lease = host("n1");
    expect(lease.vouchesFor("n2")).toBe(true);
    lease.granted(1_000, grant({ withheldVersion: 2, withheld: ["n2"] }));
    expect(lease.vouchesFor("n2")).toBe(false);
    expect(lease.known).toEqual({ votersVersion: 1, withheldEpoch: 1, withheldVersion: 1 });
    store(lease);
    expect(lease.known).toEqual({ votersVersion: 1, withheldEpoch: 1, withheldVersion: 2 });
    lease.granted(2_000, shortGrant(1, 2));
    expect([lease.vouchesFor("n2"), lease.unstored]).toEqual([false, undefined]);
    // This answer was overtaken by a newer one.
    lease.granted(2_100, grant({ withheldVersion: 1 }));
    expect([lease.vouchesFor("n2"), lease.unstored]).toEqual([false, undefined]);
    lease.granted(3_000, grant({ withheldVersion: 3 }));
    expect(lease.vouchesFor("n2")).toBe(false);
    store(lease);
    expect(lease.vouchesFor("n2")).toBe(true);
  });

  test("vouches for a withheld host that a newer list has cleared, until a still newer one withholds it", () => {
    const voter = host("n1", { withheldVersion: 4, withheld: ["n2", "n3"] });
    const asking = host("n2", { withheldVersion: 5, withheld: ["n3"] });
    const cleared = asking.ask(6_000)?.clearedBy;
    expect(cleared).toEqual({ epoch: 1, version: 5 });
    // After this time, the clearance might belong to a log that no longer exists.
    expect(asking.ask(60_000)?.clearedBy).toEqual({ epoch: 0, version: 0 });
    expect(voter.vouchesFor("n2", cleared)).toBe(false); // n1 has not stored that yet
    store(voter);
    expect([voter.vouchesFor("n2"), voter.vouchesFor("n3", { epoch: 1, version: 4 })]).toEqual([true, false]);
    expect(voter.known.withheldVersion).toBe(4);
    voter.granted(9_000, grant({ withheldVersion: 6, withheld: ["n2"] }));
    store(voter);
    expect([voter.vouchesFor("n2", cleared), voter.vouchesFor("n3")]).toEqual([false, true]);
  });

  test("remembers withheld hosts when its agent restarts, and vouches for nobody after a reboot", () => {
    const before = new Lease("n1", undefined, true);
    before.granted(0, grant({ withheldVersion: 7, withheld: ["n2"] }));
    const memory = JSON.parse(JSON.stringify(before.unstored)) as NonNullable<Lease["unstored"]>;
    const next = new Lease("n1", memory, true);
    expect([next.vouchesFor("n2"), next.vouchesFor("n3")]).toEqual([false, true]);
    const rebooted = new Lease("n1", memory, false);
    expect(rebooted.vouchesFor("n3")).toBe(false);
    expect(rebooted.known).toEqual({ votersVersion: 1, withheldEpoch: 0, withheldVersion: 0 });
    rebooted.granted(0, grant({ withheldVersion: 7, withheld: ["n2"] }));
    store(rebooted);
    expect([rebooted.vouchesFor("n2"), rebooted.vouchesFor("n3")]).toEqual([false, true]);
    expect(new Lease("n1", undefined, true).vouchesFor("n3")).toBe(false);
  });

  test("resets its lists for a log that was created again, but not for a leader that was just deposed", () => {
    const lease = host("n1", { leaderEpoch: 57, withheld: ["n2"], withheldVersion: 9 });
    const anew = (sentMs: number): boolean => lease.granted(sentMs, grant({ leaderEpoch: 1 }));
    expect([anew(1_000), anew(60_000)]).toEqual([false, false]);
    lease.granted(60_500, shortGrant(1, 9, 57));
    expect([anew(61_000), anew(120_999), anew(121_000)]).toEqual([false, false, true]);
    store(lease);
    expect([lease.vouchesFor("n2"), lease.known.withheldEpoch]).toEqual([true, 1]);
  });
});

test("a lease ends within the time of one vouch once enough voters withhold the host, whatever was lost", () => {
  const voterCount = fc.integer({ min: 1, max: 5 });
  fc.assert(
    fc.property(
      voterCount,
      fc.boolean(),
      fc.array(
        fc.record({
          pauseMs: fc.integer({ min: 1, max: 4_000 }),
          heard: fc.array(fc.boolean(), { minLength: 5, maxLength: 5 }),
          lateMs: fc.integer({ min: 0, max: 9_000 }),
        }),
        { maxLength: 40 },
      ),
      fc.array(fc.integer({ min: 0, max: 60_000 }), { minLength: 5, maxLength: 5 }),
      (count, isVoter, turns, toldAtMs) => {
        const voters = NAMES.slice(0, count);
        const name = isVoter ? "n1" : "n9";
        const asking = host(name, { voters });
        const others = voters.filter((one) => one !== name);
        const needed = count + 1 - quorum(count);
        // If a host is the only voter, its containers are never restarted elsewhere.
        if (others.length < needed) return;
        // The leader needs only some of the voters. Here it hears from these first.
        const withholding = others.slice(0, needed);
        const peers = new Map(others.map((one) => [one, host(one, { voters })]));
        const withheldFromMs = Math.max(...withholding.map((_, at) => toldAtMs[at] ?? 0));
        const answers: { atMs: number; round: number; voter: string }[] = [];
        let nowMs = 0;
        for (const { heard, lateMs, pauseMs } of turns) {
          nowMs += pauseMs;
          for (const [at, one] of withholding.entries())
            if (nowMs >= (toldAtMs[at] ?? 0)) {
              const peer = peers.get(one);
              peer?.granted(nowMs, grant({ voters, withheldVersion: 2, withheld: [name] }));
              if (peer !== undefined) store(peer);
            }
          const question = asking.ask(nowMs);
          for (const [at, voter] of (question?.voters ?? []).entries())
            if (heard[at] === true && peers.get(voter)?.vouchesFor(name) === true)
              answers.push({ atMs: nowMs + lateMs, round: question?.round ?? 0, voter });
          for (const { atMs, round, voter } of answers) if (atMs <= nowMs) asking.vouched(round, voter);
        }
        expect(asking.deadlineMs ?? 0).toBeLessThanOrEqual(Math.max(LEASE_MS, withheldFromMs + VOUCH_MS));
      },
    ),
    { numRuns: 2_000 },
  );
});

test("with a short lease, a vouch lasts five seconds if the voter holds its confirmation back for that", () => {
  const leaseMs = 6_000;
  const asker = host("n1", { leaseMs });
  const { round = 0 } = asker.ask(5_000) ?? {};
  asker.vouched(round, "n2");
  expect(asker.deadlineMs).toBe(7_000);
  asker.vouched(round, "n3", true);
  expect(asker.deadlineMs).toBe(10_000);

  const voter = host("n3", { leaseMs });
  voter.ask(0);
  voter.vouchesFor("n1");
  voter.ask(5_000);
  voter.granted(5_000, grant({ leaseMs, withheld: ["n1"], withheldVersion: 2 }));
  store(voter);
  voter.ask(10_000 - vouchMs(leaseMs) - 1);
  expect(voter.known.withheldVersion).toBe(0);
  voter.ask(10_000 - vouchMs(leaseMs));
  expect(voter.known.withheldVersion).toBe(2);
});
