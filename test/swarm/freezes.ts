/** Everything that freezes a container. Each throws if it is refused or fails. */

import { setTimeout as delay } from "node:timers/promises";

import { INGRESS_NAME } from "../../proto/contract/ingress.ts";
import { MigrationMode } from "../../proto/gen/godwit/v1/spec.ts";
import { messageOf } from "../../shared/error.ts";
import { type TestCluster, until } from "../e2e/cluster.ts";
import { heldProcess, orderHold, withdrawHold } from "../faults/hold.ts";
import type { Random } from "../soak/random.ts";
import { type Census, watchFreezer } from "./census.ts";
import type { Member } from "./members.ts";

export interface Scene {
  readonly cluster: TestCluster;
  readonly random: Random;
  /** The containers to freeze. A drain or the move of a group takes those along that are with the first. */
  readonly subjects: readonly [string, ...string[]];
  readonly members: readonly Member[];
}

/** Resolves with what it has done, in words. */
type Freeze = (scene: Scene) => Promise<string>;

/** Picks another node for the container: `preferred`, unless it is there already. */
async function elsewhere(
  { cluster, random }: Scene,
  name: string,
  preferred?: string,
): Promise<{ from: string; to: string }> {
  const { node } = await cluster.container(name);
  const others = cluster.dev.nodes.map((one) => one.name).filter((one) => one !== node);
  return { from: node, to: others.find((one) => one === preferred) ?? random.pick(others) };
}

async function move(
  scene: Scene,
  name: string,
  mode: MigrationMode,
  verify = false,
  target?: string,
): Promise<string> {
  const { from, to } = await elsewhere(scene, name, target);
  const { id } = await scene.cluster.startMove(name, to, mode, 0, { verify });
  const { state, error, figures } = await scene.cluster.watchMigration(id, () => false);
  const words = `${name} ${from} → ${to} (${id})`;
  if (state !== "finished") throw new Error(`${words} is ${state}: ${error}`);
  return `${words} paused ${Math.round(figures?.blackoutMs ?? 0)} ms`;
}

/** The agents must be those of test/faults, which stop at such points. */
const ABORT_POINTS = [
  { side: "from", point: "phase FROZEN", when: "after" },
  { side: "from", point: "step finish processes", when: "after" },
  { side: "to", point: "phase RESTORED", when: "before" },
] as const;

async function abort(scene: Scene, name: string): Promise<string> {
  const { cluster, random } = scene;
  const nodes = await elsewhere(scene, name);
  const { side, point, when } = random.pick(ABORT_POINTS);
  const { stateDir } = cluster.dev.node(nodes[side]);
  let id = "";
  {
    using held = new DisposableStack();
    orderHold(stateDir, { point, when });
    held.defer(() => withdrawHold(stateDir));
    ({ id } = await cluster.startMove(name, nodes.to, MigrationMode.PRECOPY));
    const reached = await until(`the move of ${name} to reach ${point}`, async () => {
      const info = await cluster.migration(id);
      return heldProcess(stateDir) ?? (info?.state === "aborted" && info.error);
    });
    if (typeof reached === "string") throw new Error(`${name} (${id}) has not reached ${point}: ${reached}`);
    held.defer(() => process.kill(reached, "SIGCONT"));
    await cluster.cancelMove(id);
  }
  await until(`${name} to run again`, async () => {
    const { id: container, state } = await cluster.container(name);
    return (
      state === "running" &&
      cluster.runningOn(container).join() === nodes.from &&
      !cluster.isKnownOn(nodes.to, container)
    );
  });
  return `${name} ${nodes.from} → ${nodes.to} (${id}) cancelled ${when} ${point}`;
}

async function drain({ cluster, subjects }: Scene): Promise<string> {
  const { node } = await cluster.container(subjects[0]);
  try {
    // New connections keep coming through the node's own address, so this wait never ends by itself.
    await cluster.must("node", "drain", node, "--wait-connections", "1s");
  } finally {
    await cluster.must("node", "uncordon", node);
  }
  if ((await cluster.container(subjects[0])).node === node)
    throw new Error(`${subjects[0]} has stayed on ${node}`);
  return node;
}

/** Conversations without a pause are over after this time, unless the link loses their packets. */
const HUSH_MS = 3_000;
const SLEEP_WITHIN_MS = 60_000;

async function fallAsleep({ cluster }: Scene, name: string): Promise<string> {
  const deadlineMs = performance.now() + SLEEP_WITHIN_MS;
  for (let tries = 1; ; tries += 1) {
    const { code, stderr } = await cluster.cli(["sleep", name]);
    if (code === 0) return `${name} at try ${tries}`;
    if (!stderr.includes("a packet has arrived") || performance.now() > deadlineMs)
      throw new Error(stderr.trim());
    await delay(500);
  }
}

async function sleep(scene: Scene): Promise<string> {
  const { members, subjects } = scene;
  for (const member of members) await member.setHushed(true);
  try {
    await delay(HUSH_MS);
    return await toEach(fallAsleep)(scene);
  } finally {
    // The others go on first, so that it is their packets which wake the subjects.
    for (const member of members) if (!subjects.includes(member.name)) await member.setHushed(false);
    await delay(1_000);
    for (const member of members) if (subjects.includes(member.name)) await member.setHushed(false);
  }
}

/** Does it to all subjects at once, and waits for all even if one fails. */
const toEach =
  (freeze: (scene: Scene, name: string) => Promise<string>): Freeze =>
  async (scene) => {
    const results = await Promise.allSettled(scene.subjects.map((name) => freeze(scene, name)));
    const words = results
      .map((one) => (one.status === "fulfilled" ? one.value : messageOf(one.reason)))
      .join("; ");
    if (results.some(({ status }) => status === "rejected")) throw new Error(words);
    return words;
  };

const command = (...words: string[]): Freeze =>
  toEach(({ cluster }, name) => cluster.must(...words, name).then(() => name));

export const FREEZES = {
  precopy: toEach((scene, name) => move(scene, name, MigrationMode.PRECOPY)),
  postcopy: toEach((scene, name) => move(scene, name, MigrationMode.POSTCOPY)),
  "stop-and-copy": toEach((scene, name) => move(scene, name, MigrationMode.CHECKPOINT)),
  verified: toEach((scene, name) => move(scene, name, MigrationMode.PRECOPY, true)),
  drain,
  group: (scene) => move(scene, scene.subjects[0], MigrationMode.PRECOPY),
  sleep,
  aborted: (scene) => abort(scene, scene.random.pick(scene.subjects)),
  checkpoint: command("checkpoint", "create"),
  rehearsal: command("move", "--dry-run"),
  proxy: async (scene) => {
    const { node } = await scene.cluster.container(scene.subjects[0]);
    return await move(scene, INGRESS_NAME, MigrationMode.PRECOPY, false, node);
  },
} as const satisfies Record<string, Freeze>;

export type FreezeName = keyof typeof FREEZES;

export interface FreezeRecord {
  /** Such as "#7 postcopy". */
  readonly title: string;
  readonly words: string;
  readonly hasFailed: boolean;
  readonly beganMs: number;
  readonly endedMs: number;
  /** The last that was taken of each subject. */
  readonly censuses: ReadonlyMap<string, Census>;
}

export async function freeze(scene: Scene, name: FreezeName, number: number): Promise<FreezeRecord> {
  const censuses = new Map<string, Census>();
  using watches = new DisposableStack();
  for (const subject of scene.subjects)
    watches.use(await watchFreezer(scene.cluster, subject, (census) => censuses.set(subject, census)));
  const beganMs = Date.now();
  const outcome = await FREEZES[name](scene).then(
    (words) => ({ words, hasFailed: false }),
    (error: unknown) => ({ words: messageOf(error), hasFailed: true }),
  );
  return { title: `#${number} ${name}`, ...outcome, beganMs, endedMs: Date.now(), censuses };
}
