/** Drains the host of a job in the middle of its computation. GODWIT_JOB_SECONDS sets its length (default 600). */

import { expect, test } from "vitest";

import { type MoveRow, TestCluster, until } from "../e2e/cluster.ts";
import { PYTHON_IMAGE } from "../e2e/workload-program.ts";
import { workload } from "./workload.ts";

const SECONDS = Number(process.env["GODWIT_JOB_SECONDS"] ?? 600);
const LIMIT_MS = (4 * SECONDS + 120) * 1_000;
const TRIAL_STEPS = 2_000_000;

interface Run {
  readonly state: string;
  readonly attempts: readonly { readonly node: string }[];
}

test(
  "a job whose host is drained goes on, and has the result of an undisturbed one",
  { timeout: 2 * LIMIT_MS },
  async () => {
    await using cluster = await TestCluster.start(2, { images: { python: PYTHON_IMAGE } });
    const lastRun = async (name: string) =>
      (await cluster.json<{ lastRun: Run }>("job", "inspect", name)).lastRun;
    const output = (name: string) => cluster.cli(["job", "logs", `${name}.sums`]);

    async function start(name: string, steps: number, on: string, notOn: string): Promise<void> {
      await cluster.must("node", "uncordon", on);
      await cluster.must("node", "cordon", notOn);
      const container = { image: "python", command: ["python3", "-c", workload("chain.py"), String(steps)] };
      const file = JSON.stringify({ application: name, project: "sums", jobs: { [name]: { container } } });
      expect(await cluster.cli(["apply", "--detach", "-"], file)).toMatchObject({
        code: 0,
      });
      await until(`${name} to start`, async () => (await lastRun(`${name}.sums`)).attempts[0]?.node === on);
    }

    // A short run finds out how many steps this machine takes in that time.
    await start("trial", TRIAL_STEPS, "n1", "n2");
    await cluster.must("job", "wait", "trial.sums");
    const trial = await output("trial");
    const steps = Math.round((TRIAL_STEPS * SECONDS) / Number(trial.stderr));

    await start("moved", steps, "n1", "n2");
    await start("still", steps, "n2", "n1");
    await until("half of the work", async () => (await output("moved")).stdout.includes("\n50 % "), LIMIT_MS);
    await cluster.must("node", "drain", "n1");
    const [move, ...others] = await cluster.json<MoveRow[]>("migrations");
    expect([move, others]).toMatchObject([{ state: "finished", from: "n1", to: "n2", verified: true }, []]);

    const ended = (name: string) =>
      until(
        `${name} to end`,
        async () => {
          const run = await lastRun(`${name}.sums`);
          return run.state !== "running" && run;
        },
        LIMIT_MS,
      );
    for (const name of ["moved", "still"])
      expect(await ended(name)).toMatchObject({ state: "succeeded", attempts: [{ node: "n2" }] });
    await until(
      "their containers to be gone",
      async () => (await cluster.json<unknown[]>("ps")).length === 0,
    );

    // A restart would have printed its first lines twice.
    const [moved, still] = [await output("moved"), await output("still")];
    expect(moved.stdout.trimEnd().split("\n")).toHaveLength(101);
    expect(moved.stdout).toBe(still.stdout);
    expect(await output("trial")).toEqual(trial);
    const seconds = ({ stderr }: typeof moved): string => Number(stderr).toFixed(1);
    process.stdout.write(
      `${steps} steps took ${seconds(moved)} s with the drain and ${seconds(still)} s without; the verified move's blackout was ${Math.round(move?.blackoutMs ?? NaN)} ms\n`,
    );
  },
);
