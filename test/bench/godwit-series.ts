/** Measures moves with Godwit. */

import { PREFIX, type TestCluster, until } from "../e2e/cluster.ts";

import { LoadClient } from "./load-client.ts";
import { loadArgv } from "./place.ts";
import { type MoveSample, seen, type Series, type SeriesPlan } from "./series.ts";
import { isGuest, limitMegabytes, putUnderLoad, servicesScript, workloadOf } from "./workload.ts";

const NAME = "bench";
const GUEST_IMAGE = `${PREFIX}/images/init-systemd.tar`;
const EXIT_REFUSED = 3;
export const MODES = ["auto", "checkpoint"] as const;

/** The fields of `godwit migrations ID -o json` that are used here. */
interface MigrationDetail {
  readonly id: string;
  readonly mode: string;
  readonly rounds: number;
  readonly blackoutMs: number;
  readonly totalMs: number;
  readonly memoryBytes: number;
  readonly sentBytes: number;
  readonly phases: Readonly<Record<string, number>>;
  readonly predicted: { readonly blackoutMs: number } | null;
}

/** Moves one container back and forth between n1 and n2 in each mode, while a client on n3 uses it. */
export async function measureGodwit(
  cluster: TestCluster,
  plan: SeriesPlan,
  modes: readonly (typeof MODES)[number][],
  say: (text: string) => void,
): Promise<Series[]> {
  const series: Series[] = [];
  try {
    await startContainer(cluster, plan);
    const { address } = await cluster.container(NAME);
    await using client = new LoadClient(loadArgv(cluster.dev.dataDir, "n3", address));
    await putUnderLoad(client, plan);
    for (const mode of modes) {
      say(`godwit, mode ${mode} …`);
      series.push(await measureMode(cluster, client, plan, mode));
    }
  } finally {
    await cluster.cli(["rm", "--force", NAME]);
  }
  return series;
}

async function startContainer(cluster: TestCluster, plan: SeriesPlan): Promise<void> {
  const run = ["run", "--node", "n1", "--memory", `${limitMegabytes(plan)}m`, "--pids", "8192"];
  if (isGuest(plan)) {
    await cluster.must("image", "import", "debian", GUEST_IMAGE);
    await cluster.must(...run, "--system", NAME, "debian");
    await until("the guest's bus", () => cluster.sh(NAME, "systemctl show --property Version"));
    await cluster.sh(NAME, servicesScript(plan));
    return;
  }
  const { command, image, imageTar } = workloadOf(plan);
  if (image !== "redis") await cluster.must("image", "import", image, imageTar);
  await cluster.must(...run, NAME, image, "--", ...command);
}

async function measureMode(
  cluster: TestCluster,
  client: LoadClient,
  plan: SeriesPlan,
  mode: (typeof MODES)[number],
): Promise<Series> {
  const samples: MoveSample[] = [];
  let note = "";
  let refused = 0;
  try {
    for (let round = -plan.warmups; round < plan.rounds; round += 1) {
      const sample = await measureMove(cluster, client, mode, round < 0 ? 0 : plan.budgetMs);
      if (sample === undefined) {
        refused += 1;
        continue;
      }
      if (round >= 0) samples.push(sample);
      if (!sample.isIntact) throw new Error(`the client: ${sample.error || "a wrong answer"}`);
    }
    await client.idle(0);
  } catch (error) {
    note = error instanceof Error ? error.message : String(error);
  }
  return { ...plan, method: `godwit-${mode}`, samples, refused, note };
}

/** Returns undefined if the move was refused because of its budget. */
async function measureMove(
  cluster: TestCluster,
  client: LoadClient,
  mode: string,
  budgetMs: number,
): Promise<MoveSample | undefined> {
  const { node } = await cluster.container(NAME);
  await client.mark();
  const budget = budgetMs > 0 ? ["--blackout-budget", `${budgetMs}ms`] : [];
  const target = node === "n1" ? "n2" : "n1";
  const { code, stderr, stdout } = await cluster.cli([
    "move",
    NAME,
    target,
    "--mode",
    mode,
    ...budget,
    "-o",
    "json",
  ]);
  if (code === EXIT_REFUSED && budgetMs > 0) return undefined;
  if (code !== 0) throw new Error(`godwit move: exit ${code}: ${stderr.trim()}`);
  const { id } = JSON.parse(stdout) as MigrationDetail;
  const window = await client.mark();
  const move = (await cluster.json<MigrationDetail[]>("migrations")).find((row) => row.id === id);
  if (move === undefined) throw new Error(`'godwit migrations' does not list ${id}`);
  return {
    ...seen(window),
    blackoutMs: move.blackoutMs,
    ...(move.predicted === null ? {} : { predictedBlackoutMs: move.predicted.blackoutMs }),
    totalMs: move.totalMs,
    memoryBytes: move.memoryBytes,
    sentBytes: move.sentBytes,
    mode: move.mode,
    rounds: move.rounds,
    phasesMs: move.phases,
    steps: await cluster.json<NonNullable<MoveSample["steps"]>>("migrations", id, "--trace"),
    requests: window.requests,
    writtenBytes: window.writtenBytes,
  };
}
