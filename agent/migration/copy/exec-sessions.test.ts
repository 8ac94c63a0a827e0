import { expect, test } from "vitest";

import { MigrationOrder } from "../../../proto/gen/godwit/v1/agent.ts";
import type { MigrationHost } from "../migration-host.ts";
import type { ContainerRuntime } from "../../runtime/runtime.ts";
import { endExecSessions } from "./exec-sessions.ts";

function world(quiesce: () => Promise<void>): {
  readonly unblocked: string[];
  readonly move: Parameters<typeof endExecSessions>[0];
} {
  const unblocked: string[] = [];
  const exec = { quiesce, unblock: (id: string) => void unblocked.push(id) };
  const host = { exec: () => exec } as unknown as MigrationHost;
  const runtime = { id: "web" } as ContainerRuntime;
  return { unblocked, move: { host, runtime, order: MigrationOrder.fromPartial({ peerNode: "n2" }) } };
}

test("sessions are unblocked again after the copy", async () => {
  const { unblocked, move } = world(() => Promise.resolve());
  const blocked = await endExecSessions(move);
  expect(unblocked).toEqual([]);
  blocked[Symbol.dispose]();
  expect(unblocked).toEqual(["web"]);
});

test("sessions are unblocked again if one could not be ended", async () => {
  const { unblocked, move } = world(() => Promise.reject(new Error("a command hangs")));
  await expect(endExecSessions(move)).rejects.toThrow("a command hangs");
  expect(unblocked).toEqual(["web"]);
});
