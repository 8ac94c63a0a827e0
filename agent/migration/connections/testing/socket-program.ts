/** Drives sockets.py in a network namespace, for one test. */

import { spawn } from "node:child_process";
import { createInterface } from "node:readline";

import { onTestFinished } from "vitest";

/** Returns a function that evaluates Python there. With several expressions, it resolves with the value of the last. */
export function socketProgram(namespace: string): (...expressions: string[]) => Promise<unknown> {
  const argv = ["netns", "exec", namespace, "python3", `${import.meta.dirname}/sockets.py`];
  const child = spawn("ip", argv, { stdio: ["pipe", "pipe", "inherit"] });
  onTestFinished(() => void child.kill());
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  return async (...expressions) => {
    child.stdin.write(`[${expressions.join(", ")}][-1]\n`);
    const { done, value } = await lines.next();
    if (done) throw new Error(`Python has failed in ${expressions.join(", ")}`);
    return JSON.parse(value) as unknown;
  };
}
