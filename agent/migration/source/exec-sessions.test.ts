import { expect, test } from "vitest";

import { MigrationOrder } from "../../../proto/gen/godwit/v1/agent.ts";
import type { MigrationHost } from "../migration-host.ts";
import type { ContainerRuntime } from "../../runtime/container/runtime.ts";
import { endExecSessions } from "./exec-sessions.ts";

function world(quiesce: () => Promise<void>): {
  readonly admitted: string[];
  readonly move: Parameters<typeof endExecSessions>[0];
} {
  const admitted: string[] = [];
  const exec = { quiesce, admit: (id: string) => void admitted.push(id) };
  const host = { exec: () => exec } as unknown as MigrationHost;
  const runtime = { id: "web" } as ContainerRuntime;
  return { admitted, move: { host, runtime, order: MigrationOrder.fromPartial({ peerNode: "n2" }) } };
}

test("sessions are admitted again after the copy", async () => {
  const { admitted, move } = world(() => Promise.resolve());
  const barred = await endExecSessions(move);
  expect(admitted).toEqual([]);
  barred[Symbol.dispose]();
  expect(admitted).toEqual(["web"]);
});

test("sessions are admitted again if one could not be ended", async () => {
  const { admitted, move } = world(() => Promise.reject(new Error("a command hangs")));
  await expect(endExecSessions(move)).rejects.toThrow("a command hangs");
  expect(admitted).toEqual(["web"]);
});
