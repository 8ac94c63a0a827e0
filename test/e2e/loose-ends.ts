/** Compares a container whose sockets are in the states that CRIU loses with a twin that is never frozen. */

import { readFileSync } from "node:fs";

import { expect, onTestFinished } from "vitest";

import { type TestCluster, until } from "./cluster.ts";

const PROGRAM = readFileSync(`${import.meta.dirname}/fixture/loose-ends.py`, "utf8");

/** @param steps command lines for the container `loose`, which starts on n1 */
export async function expectLooseEndsKept(cluster: TestCluster, steps: readonly string[]): Promise<void> {
  const lineOf = (name: string, index: number): Promise<string> =>
    until(
      `${name} to print`,
      async () => (await cluster.must("logs", name)).split("\n").slice(0, -1)[index] ?? false,
    );
  const names = ["loose", "twin"];
  for (const name of names) {
    onTestFinished(async () => void (await cluster.cli(["rm", "-f", name])));
    const flags = `--node n1 --restart never --stop-signal KILL ${name} python -- python3 -c`;
    await cluster.must("run", ...flags.split(" "), PROGRAM);
  }
  for (const name of names) expect(await lineOf(name, 0)).toBe("ready");
  for (const step of steps) await cluster.must(...step.split(" "));
  await cluster.must("kill", "-s", "USR1", ...names);
  const [found, undisturbed] = await Promise.all(
    names.map(async (name) => JSON.parse(await lineOf(name, 1)) as unknown),
  );
  expect(undisturbed).toMatchObject({ "reset after 4 bytes at ::1": [4, true, "ECONNRESET", "EPIPE"] });
  expect(found).toEqual(undisturbed);
}
