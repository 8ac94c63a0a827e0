import { setImmediate } from "node:timers/promises";

import { expect, test } from "vitest";

import { GodwitError } from "../../shared/error.ts";
import { Gathering } from "./gathering.ts";

const NEVER = new AbortController().signal;

test("a move waits until all others have reached its stage, or a later one", async () => {
  const gathering = new Gathering(["a", "b", "c"]);
  const met = gathering.meet("a", "frozen", NEVER).then(() => "met");
  gathering.reach("b", "sent");
  gathering.reach("c", "settled");
  gathering.reach("stranger", "sent");
  expect(await Promise.race([met, setImmediate("waits")])).toBe("waits");
  gathering.reach("c", "frozen");
  expect(await met).toBe("met");
});

test("a failure or an abort ends the wait, with its cause", async () => {
  const [gathering, abort] = [new Gathering(["a", "b", "c"]), new AbortController()];
  const [first, second] = [gathering.meet("a", "frozen", abort.signal), gathering.meet("b", "frozen", NEVER)];
  abort.abort(new Error("cancelled"));
  await expect(first).rejects.toThrow("cancelled");
  gathering.fail("web", new GodwitError("refused", "it uses io_uring"));
  await expect(second).rejects.toMatchObject({ code: "refused", message: "web: it uses io_uring" });
});

test("only a file that two containers hold is a conflict", () => {
  const gathering = new Gathering(["a", "b"]);
  expect([gathering.hold("a", "1"), gathering.hold("a", "1"), gathering.hold("b", "2")]).toEqual([
    undefined,
    undefined,
    undefined,
  ]);
  expect(gathering.hold("b", "1")).toBe("a");
});
