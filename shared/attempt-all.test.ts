import { expect, test, vi } from "vitest";

import { attemptAll, attemptAllSync, faultOf } from "./attempt-all.ts";
import { GodwitError } from "./error.ts";

const fails = (message: string) => (): never => {
  throw new GodwitError("exhausted", message);
};

test("every step runs, and the error has the first code and all reasons", async () => {
  const last = vi.fn<() => void>();
  await expect(
    attemptAll([["unmount", fails("busy")], () => Promise.reject(new Error("gone")), last]),
  ).rejects.toMatchObject({ code: "exhausted", message: "could not unmount: busy; gone" });
  expect(() => attemptAllSync([fails("a"), fails("b"), last])).toThrow("a; b");
  expect(last).toHaveBeenCalledTimes(2);
});

test("a disposal that fails does not hide why the work has failed", async () => {
  const work = async (): Promise<void> => {
    await using _ = { [Symbol.asyncDispose]: fails("the undo") };
    throw new Error("the work");
  };
  expect(await faultOf(work())).toBe("the work; the undo");
});
