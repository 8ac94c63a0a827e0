import { expect, test } from "vitest";
import { exitCodeFrom } from "./exit-code.ts";

const shimThatReapsAfter = (questions: number) => {
  let asked = 0;
  return {
    status: () => {
      asked += 1;
      return Promise.resolve([
        { container: "c", initPid: 5, exit: asked > questions ? { code: 7 } : undefined },
      ]);
    },
  };
};

test("waits for the exit code of a process that the shim has not reaped yet", async () => {
  expect(await exitCodeFrom(shimThatReapsAfter(2), "c", 5)).toBe(7);
});

test("does not take the exit code of another process", async () => {
  expect(await exitCodeFrom(shimThatReapsAfter(0), "c", 6)).toBeUndefined();
});

test("gives up if the shim never learns the exit code", async () => {
  expect(await exitCodeFrom(shimThatReapsAfter(Infinity), "c", 5)).toBeUndefined();
});
