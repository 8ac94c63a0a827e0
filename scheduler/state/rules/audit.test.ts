import { expect, test } from "vitest";

import { chainFault } from "../../../proto/contract/audit-chain.ts";
import { AuditRecord, AuditSegment } from "../../../proto/gen/godwit/v1/access.ts";
import type { Command } from "../../../proto/gen/godwit/v1/log.ts";
import { command } from "../command.ts";
import { apply } from "../apply.ts";
import { emptyCluster } from "../cluster.ts";

const begin = (id: string, result = ""): Command =>
  command("callBegun", { record: AuditRecord.create({ id, result }) });
const end = (id: string): Command => command("callEnded", { id, result: "ok", error: "" });

function trailAfter(commands: readonly Command[]) {
  const cluster = emptyCluster();
  for (const [atMs, one] of commands.entries())
    apply(cluster, one, { atMs, epoch: one.command?.$case === "leaderElected" ? 1 : cluster.state.epoch });
  const { archive, ended = [], open = [] } = cluster.state.audit ?? {};
  expect(ended.flatMap((record, at) => chainFault(record, ended[at - 1]) ?? [])).toEqual([]);
  return { archive, ended, open };
}

test("calls join the chain as they end, once, and a new leader closes those of the former", () => {
  const election = command("leaderElected", { schedulerId: "s2", epoch: 1 });
  const { ended, open } = trailAfter([
    begin("a"),
    begin("b"),
    end("b"),
    end("b"),
    election,
    end("a"),
    begin("c"),
  ]);
  expect(ended).toMatchObject([
    { number: 1, id: "b", result: "ok", atMs: 1, endedAtMs: 2 },
    { number: 2, id: "a", result: "unknown", atMs: 0, endedAtMs: 4 },
  ]);
  expect(open).toMatchObject([{ id: "c", number: 0 }]);
});

test("the trail is bounded, and its numbers go on", () => {
  const { ended, open } = trailAfter(Array.from({ length: 15_010 }, (_, at) => begin(String(at))));
  expect([ended.length, ended[0]?.number, open.length]).toEqual([10_000, 11, 5_000]);
});

const archived = (revision: number, first: number, last: number): Command =>
  command("auditArchived", { segment: AuditSegment.create({ revision, first, last }) });

test("archived records leave the state, and the chain goes on from the last of them", () => {
  const calls = [begin("a", "ok"), begin("b", "ok")];
  const { archive, ended } = trailAfter([...calls, archived(1, 1, 2), begin("c", "ok")]);
  expect(ended).toMatchObject([{ id: "c", number: 3, previousHash: trailAfter(calls).ended[1]?.hash }]);
  expect(archive).toMatchObject({ revision: 1, segments: [{ first: 1, last: 2 }] });
});

test.each([
  ["merges two", archived(3, 1, 3), [[1, 3]]],
  ["is from an outdated index", archived(2, 1, 3), undefined],
  ["ends inside a segment", archived(3, 1, 1), undefined],
  ["skips a record", archived(3, 5, 5), undefined],
  ["has records that do not exist", archived(3, 4, 6), undefined],
])(
  "the index after a segment that %s",
  (
    _,
    segment,
    ranges = [
      [1, 2],
      [3, 3],
    ],
  ) => {
    const calls = ["a", "b", "c", "d", "e"].map((id) => begin(id, "ok"));
    const { archive, ended } = trailAfter([...calls, archived(1, 1, 2), archived(2, 3, 3), segment]);
    expect(archive?.segments.map(({ first, last }) => [first, last])).toEqual(ranges);
    expect(ended.map(({ number }) => number)).toEqual([4, 5]);
  },
);

test("with an archive, the state drops no record, and too many open calls cost only their own name its results", () => {
  const of = (who: string, result = ""): Command =>
    command("callBegun", { record: AuditRecord.create({ who, result }), archives: true });
  const { ended, open } = trailAfter([
    of("anna"),
    ...Array.from({ length: 10_000 }, () => of("flood", "ok")),
    ...Array.from({ length: 5_001 }, () => of("flood")),
  ]);
  expect([ended.length, ended[0]?.number, open.length, open[0]?.who]).toEqual([10_002, 1, 5_000, "anna"]);
});
