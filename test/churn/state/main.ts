/**
 * npm run test:long -- state [--freezes N --seed N --way WAY --only KIND,… --without KIND,… --all --failures N --slowness N]
 *
 * Freezes the holder ten times for each seed. Exits with 1 if it or the verification finds a difference.
 */

import { release } from "node:os";
import { parseArgs } from "node:util";

import { messageOf } from "../../../shared/error.ts";
import { keepLogs } from "../../faults/kept-logs.ts";
import { Random } from "../../soak/random.ts";
import type { Counts } from "../random-program.ts";
import { operationWords } from "../summary.ts";
import { AS_USER, type Freeze, FREEZES, Holder, startCluster } from "./holder.ts";

const { values } = parseArgs({
  options: {
    freezes: { type: "string", default: "100" },
    seed: { type: "string", default: `${Math.floor(Math.random() * 1e9)}` },
    way: { type: "string" },
    only: { type: "string" },
    without: { type: "string", default: "" },
    all: { type: "boolean", default: false },
    failures: { type: "string", default: "1" },
    slowness: { type: "string", default: "1" },
  },
});
const say = (text: string): void => void process.stdout.write(`${text}\n`);
const onlyWay = FREEZES.find((way) => way === values.way);
if (onlyWay !== values.way) throw new Error(`--way must be one of ${FREEZES.join(", ")}`);
const wanted = Number(values.freezes);
const stop = new AbortController();
for (const name of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(name, () => stop.abort());

function planOf(seed: number): { runFlags: string[]; flags: string[]; ways: Freeze[] } {
  const random = new Random(seed);
  const usual = FREEZES.filter(
    (way) => way !== "rehearsal" && (way !== "restored-checkpoint" || seed % 3 === 0),
  );
  const ways = Array.from(
    { length: 10 },
    (_, at) => onlyWay ?? (at === 0 && seed % 5 === 0 ? "rehearsal" : random.pick(usual)),
  );
  const flags = [`--seed=${seed}`, `--slowness=${values.slowness}`];
  flags.push(`--without=${values.without}${ways.includes("restored-checkpoint") ? ",connections" : ""}`);
  if (seed % 2 === 0) flags.push("--crowd");
  if (values.all) flags.push("--all");
  if (values.only !== undefined) flags.push(`--only=${values.only}`);
  return { runFlags: random.pick([AS_USER, AS_USER, AS_USER, [], ["--system"]]), flags, ways };
}

await using cluster = await startCluster();
const made: Freeze[] = [];
const seeds: { counts: Counts }[] = [];
let failures = 0;
say(`Linux ${release()}: ${wanted} freezes from seed ${values.seed} on`);
for (
  let seed = Number(values.seed);
  made.length < wanted && failures < Number(values.failures) && !stop.signal.aborted;
  seed += 1
) {
  const { flags, runFlags, ways } = planOf(seed);
  await using holder = new Holder(cluster, `holder-${seed}`, Number(values.slowness));
  let during = "the start";
  try {
    await holder.start(["--memory", "512m", ...runFlags], "holder", flags);
    for (const [at, way] of ways.slice(0, wanted - made.length).entries()) {
      stop.signal.throwIfAborted();
      during = `freeze ${at + 1} (${way})`;
      await holder.freeze(way);
      await holder.check();
      made.push(way);
    }
    seeds.push({ counts: await holder.check("SIGUSR2") });
    say(`seed ${seed}: right`);
  } catch (error) {
    failures += 1;
    say(`seed ${seed} (${runFlags.join(" ") || "root"}): FAILED in ${during}: ${messageOf(error)}`);
  }
}
say(operationWords(seeds));
say(
  `${made.length} of ${wanted} freezes were right: ${FREEZES.map((way) => `${way} ${made.filter((one) => one === way).length}`).join(", ")}`,
);
if (failures > 0) say(`the cluster's logs are in ${keepLogs(cluster, `state-${values.seed}`)}`);
if (failures > 0 || !(made.length >= wanted)) process.exitCode = 1;
