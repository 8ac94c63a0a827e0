import { expect, test } from "vitest";

import { chainFault } from "../../../proto/contract/audit-chain.ts";
import { AuditRecord } from "../../../proto/gen/godwit/v1/access.ts";
import type { Command } from "../../../proto/gen/godwit/v1/log.ts";
import { command } from "../../plan/command.ts";
import { apply } from "../apply.ts";
import { emptyCluster } from "../../state/cluster.ts";

const begin = (id: string, result = ""): Command =>
  command("callBegun", { record: AuditRecord.create({ id, result }) });
const end = (id: string): Command => command("callEnded", { id, result: "ok", error: "" });

function trailAfter(commands: readonly Command[]) {
  const cluster = emptyCluster();
  for (const [atMs, one] of commands.entries())
    apply(cluster, one, { atMs, epoch: one.command?.$case === "leaderElected" ? 1 : cluster.state.epoch });
  const { ended = [], open = [] } = cluster.state.audit ?? {};
  expect(ended.flatMap((record, at) => chainFault(record, ended[at - 1]) ?? [])).toEqual([]);
  return { ended, open };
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
