import { expect, test } from "vitest";

import { uncarriedOf } from "./uncarried.ts";

const plug = { handshakes: () => 1, waitingConnections: () => 2, unfinishedConnections: () => 7 };

test("a copy waits for exactly the connections that cannot be carried", () => {
  expect(uncarriedOf(plug, undefined, true)).toBeUndefined();
  expect(uncarriedOf(plug, undefined, false)?.count()).toBe(3);
  expect(uncarriedOf(plug, "there is no BPF", true)?.count()).toBe(7);
  expect(uncarriedOf(plug, "there is no BPF", false)?.refusal).toContain("because there is no BPF");
});
