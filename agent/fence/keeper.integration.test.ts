import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { pino } from "pino";
import { expect, test } from "vitest";

import { ReportReply } from "../../proto/gen/godwit/v1/agent.ts";
import { until } from "../../test/support/until.ts";
import { bootTimeNs } from "../native/clocks.ts";
import { generateIdentity } from "../stream/identity.ts";
import { LeaseKeeper } from "./keeper.ts";

const reply = ReportReply.fromPartial({ accepted: true, leaseMs: 15_000, leaderEpoch: 1, fencing: true });

test.each(["dies", "sticks"])(
  "a lease thread that %s is replaced by another one, and no report waits for the first",
  async (node) => {
    const stateDir = mkdtempSync(join(tmpdir(), "gw-keeper-"));
    try {
      await using keeper = new LeaseKeeper({
        program: new URL("fixture/thread.ts", import.meta.url),
        nats: { node, natsUrl: "nats://127.0.0.1:1" },
        incarnation: "i",
        stateDir,
        address: "127.0.0.1",
        port: 4223,
        ...generateIdentity(),
        fenceProgram: undefined,
        logger: pino({ level: "silent" }),
      });
      await keeper.ready;
      expect([keeper.armedMs, keeper.port]).toEqual([1, 4223]);
      // Nobody can say then whether the leader was deposed, so its orders are followed as before.
      expect(await keeper.granted(bootTimeNs(), reply)).toBe(true);
      await until("another thread", () => keeper.armedMs === 2, 30_000);
      expect(await keeper.lift()).toBe(true);
    } finally {
      rmSync(stateDir, { recursive: true, force: true });
    }
  },
);
