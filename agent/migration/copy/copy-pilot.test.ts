import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";

import { pino } from "pino";
import { expect, test } from "vitest";

import { MigrationOrder } from "../../../proto/gen/godwit/v1/agent.ts";
import { bytesPerSecondTo, departureMs } from "../../model/move-costs.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { CostBook } from "../forecast/cost-book.ts";
import type { OutgoingMove } from "./copy-job.ts";
import { CopyPilot } from "./copy-pilot.ts";

const nothing = (): void => undefined;

/** Returns what the pilot uses of a move whose container could not be sampled. */
const moveWith = (costs: CostBook): OutgoingMove =>
  ({
    host: { costs, config: {} },
    order: MigrationOrder.create({ peerNode: "n2" }),
    record: { spec: {} },
    runtime: { cgroup: { cpuUsageUsec: () => 0, limitCpu: nothing } },
    sampler: { first: Promise.resolve(), subject: nothing, [Symbol.dispose]: nothing },
    progress: { copying: nothing, figures: nothing, sent: nothing },
    signal: new AbortController().signal,
  }) as unknown as OutgoingMove;

test("a host learns the freeze of a busy container, whose late rounds are much slower than the link", async () => {
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-costs-`);
  const book = CostBook.open(`${folder.path}/costs.json`, pino({ level: "silent" }));
  const [pages, changedPages, frozenMs] = [280_000, 3_200, 570];
  for (let move = 0; move < 5; move += 1) {
    using pilot = await CopyPilot.begin(moveWith(book));
    pilot.add({ pages, changedPages: pages, heldPages: 0, tookMs: 16_000 });
    pilot.add({ pages, changedPages, heldPages: 0, tookMs: 1_000 });
    pilot.sent({ changedPages, hashedPages: 0 }, frozenMs);
  }
  const size = { memoryBytes: pages * PAGE_BYTES, processes: 1 };
  const rate = bytesPerSecondTo(book.costs, "n2") ?? NaN;
  const share = departureMs(book.costs, size, changedPages * PAGE_BYTES, rate) / frozenMs;
  expect(share).toBeGreaterThan(0.9);
  expect(share).toBeLessThan(1.1);
});

test("a move to a distant host teaches nothing that would raise the forecast for a near one", async () => {
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-costs-`);
  const learned = async (roundTripMs: number): Promise<number[]> => {
    const book = CostBook.open(`${folder.path}/${roundTripMs}.json`, pino({ level: "silent" }));
    using pilot = await CopyPilot.begin(moveWith(book));
    pilot.follow({ rawBytes: 0, sentBytes: 0, roundTripMs });
    pilot.add({ pages: 10_000, changedPages: 10_000, heldPages: 0, tookMs: 400 + roundTripMs });
    pilot.sent({ changedPages: 0, hashedPages: 0 }, 30 + roundTripMs / 2);
    const size = { memoryBytes: 10_000 * PAGE_BYTES, processes: 1 };
    return [departureMs(book.costs, size, 0, Infinity), bytesPerSecondTo(book.costs, "n2") ?? NaN];
  };
  expect(await learned(200)).toEqual(await learned(0));
});
