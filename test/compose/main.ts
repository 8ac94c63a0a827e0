/**
 * npm run test:long -- compose [--only REGEXP] [--at-once N] [--record]
 *
 * Runs the written scripts and a hundred random ones, and compares what they show with Docker's recorded answers.
 * With --record it runs them on Docker instead, and writes those answers.
 */

import { writeFileSync } from "node:fs";
import { mkdtempDisposable } from "node:fs/promises";
import { tmpdir } from "node:os";
import { inspect, parseArgs } from "node:util";

import { AS_IN_PRODUCTION, TestCluster } from "../e2e/cluster.ts";
import { ANSWERS, digestOf, readAnswers, unexplained } from "./compare.ts";
import { startDocker } from "./docker.ts";
import { godwitEngine } from "./godwit.ts";
import { makeImages } from "./images.ts";
import { play } from "./play.ts";
import { randomScript } from "./random.ts";
import { type Step, writtenScripts } from "./script.ts";

const { values } = parseArgs({
  options: {
    only: { type: "string", default: "" },
    "at-once": { type: "string", default: "6" },
    record: { type: "boolean", default: false },
  },
});
const say = (text: string): void => void process.stdout.write(`${text}\n`);

const all = [
  ...Object.entries(writtenScripts()),
  ...Array.from({ length: 100 }, (_, seed) => [`random-${seed}`, randomScript(seed)] as const),
];
const scripts = all.filter(([name]) => new RegExp(values.only).test(name));

await using stack = new AsyncDisposableStack();
const { path: folder } = stack.use(await mkdtempDisposable(`${tmpdir()}/godwit-compose-`));
const images = await makeImages(folder);
const docker = values.record ? await startDocker(folder, images, stack) : undefined;
const failures = new Map<string, string>();
const engine =
  docker ??
  godwitEngine(
    stack.use(await TestCluster.start(3, { ...AS_IN_PRODUCTION, rehearsals: false, images })),
    (name, words) => failures.set(name, words),
  );

async function faultsOf(name: string, steps: readonly Step[]): Promise<string[]> {
  const seen = await play(engine, name, steps, folder);
  if (docker === undefined) return unexplained(name, steps, seen);
  const answers = readAnswers().set(name, { name, version: docker.version, digest: digestOf(steps), seen });
  writeFileSync(
    ANSWERS,
    all.map(([one]) => (answers.has(one) ? `${JSON.stringify(answers.get(one))}\n` : "")).join(""),
  );
  return [];
}

let [done, wrong, isStopping] = [0, 0, false];
for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => (isStopping = true));
const queue = scripts.values();
async function work(): Promise<void> {
  for (const [name, steps] of queue) {
    if (isStopping) return;
    const faults = await faultsOf(name, steps).catch((error: unknown) => [inspect(error)]);
    [done, wrong] = [done + 1, wrong + Number(faults.length > 0)];
    say(
      faults.length === 0
        ? `${name}: right`
        : [`${name}: WRONG`, ...faults, failures.get(name) ?? ""].join("\n  "),
    );
  }
}
await Promise.all(Array.from({ length: Number(values["at-once"]) }, work));
say(`${done} scripts, ${wrong} wrong`);
process.exitCode = wrong === 0 && done === scripts.length ? 0 : 1;
