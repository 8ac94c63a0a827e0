/**
 * Checks that a container continues whatever happens while its dump is rehearsed, and that its client notices
 * at most a pause.
 */

import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";

import { IS_LONG_RUN } from "../ci/test-if.ts";
import { until } from "../e2e/cluster.ts";
import { signal } from "./faults.ts";
import { heldAt } from "./held-at.ts";
import { CONTAINER, Laboratory } from "./laboratory.ts";
import type { When } from "./points.ts";

const POINTS: readonly (readonly [string, When])[] = [
  ["status frozen:no", "after"],
  ["criu post-dump", "before"],
  ["criu network-lock", "after"],
  ["criu post-dump", "after"],
];

describe("a rehearsal that is disturbed", () => {
  let laboratory: Laboratory;
  let source: string;
  let target: string;
  beforeAll(async () => {
    laboratory = await Laboratory.open();
  });
  afterAll(async () => {
    await laboratory[Symbol.asyncDispose]();
  });
  beforeEach(async () => {
    await laboratory.refreshShims();
    ({ source, target } = await laboratory.ready());
  });

  /**
   * Requests rehearsals until one reaches the given point, where the agent is stopped. On a busy machine,
   * several attempts may be necessary.
   */
  const rehearse = async (point: string, when: When, disturb: (agent: number) => unknown): Promise<void> => {
    await heldAt(laboratory, source, point, when, async (held) => {
      const stopped = held();
      let isHeld = false;
      const asked = (async () => {
        while (!isHeld) await laboratory.cluster.cli(["move", CONTAINER, target, "--dry-run"]);
      })();
      try {
        const agent = await stopped;
        isHeld = true;
        await disturb(agent);
      } finally {
        isHeld = true;
        await asked;
      }
    });
  };

  // The container does not move in between, because slow moves on a busy machine would teach the host not to
  // rehearse.
  test.each(IS_LONG_RUN ? POINTS : POINTS.slice(0, 2))(
    "does not harm the container when the agent dies at %s (%s)",
    async (point, when) => {
      await rehearse(point, when, (agent) => {
        signal(agent, "SIGKILL");
        laboratory.agentDied(source);
      });
      await expect(laboratory.checkUnharmed(source)).resolves.toBeUndefined();
    },
  );

  test("does not delay an order to stop", async () => {
    await rehearse("criu network-lock", "before", async (agent) => {
      const stopped = laboratory.cluster.must("stop", CONTAINER);
      signal(agent, "SIGCONT");
      await stopped;
    });
    expect(await laboratory.container()).toMatchObject({ state: "stopped" });
    await laboratory.discard();
  });

  test("does not keep the container from restarting when it ends", async () => {
    const { restarts } = await laboratory.container();
    await rehearse("criu post-dump", "before", (agent) => {
      const [first = 0] = laboratory.cluster.processesOn(source, laboratory.containerId);
      signal(first, "SIGKILL");
      signal(agent, "SIGCONT");
    });
    await until("it to be started again", async () => {
      const now = await laboratory.container();
      return now.state === "running" && now.restarts > restarts;
    });
    await laboratory.discard();
  });

  test("does not keep the container from moving afterwards", async () => {
    expect(await laboratory.ended(await laboratory.startMove(target))).toMatchObject({ state: "finished" });
    await laboratory.checkUnharmed(target);
    await laboratory.discard();
  });
});
