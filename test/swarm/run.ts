/** Runs the swarm on a cluster: first without freezes, as a control, and then with them. */

import type { Distance, Distances } from "../../services/dev/distance.ts";
import { TestCluster } from "../e2e/cluster.ts";
import { keepLogs } from "../faults/kept-logs.ts";
import { Random } from "../soak/random.ts";
import { PONDER_MS, startDrowsy } from "./drowsy.ts";
import type { FreezeName } from "./freezes.ts";
import { type KindName, SWARM_KINDS } from "./kinds.ts";
import { Member, Program } from "./members.ts";
import { type Events, freezing, mayGoOn, type Outcome, type Pace, playRound, type Round } from "./round.ts";
import { startCast, startProxy, type WayName, WAYS } from "./ways.ts";

export interface SwarmOptions extends Distances, Pace, Pick<Round, "patienceMs" | "say" | "signal"> {
  readonly seed: number;
  readonly clientDistance: Distance;
  readonly nodes: number;
  readonly ways: readonly WayName[];
  readonly kinds: readonly KindName[];
  /** New conversations a second, on each way. */
  readonly perSecond: number;
  /** They happen in this order, but the moves of groups come last. */
  readonly freezes: readonly FreezeName[];
  /** Length of the round without freezes; 0 leaves it out. */
  readonly controlMs: number;
  /** Whether containers with --sleep-after take part. In a "control" they never sleep. */
  readonly drowsy: "yes" | "no" | "control";
  /** It must have the hooks of test/faults. */
  readonly agentMain: string;
}

export const DEFAULTS: SwarmOptions = {
  seed: 1,
  clientDistance: { rttMs: 150, lossPercent: 1 },
  nodes: 3,
  ways: Object.keys(WAYS) as WayName[],
  kinds: Object.keys(SWARM_KINDS) as KindName[],
  perSecond: 6,
  freezes: [],
  controlMs: 10_000,
  drowsy: "yes",
  agentMain: `${import.meta.dirname}/../faults/fixture/agent.ts`,
  warmUpMs: 3_000,
  gapMs: 1_500,
  stopsAtFault: false,
  // A few losses in a row, on top of a pause, make TCP wait for a minute.
  patienceMs: 120_000,
  say: (line) => void process.stdout.write(`${line}\n`),
  signal: new AbortController().signal,
};

/** Starts a cluster for `play`, and keeps its logs if there are faults. */
export async function onCluster(
  options: SwarmOptions,
  image: string,
  play: (cluster: TestCluster, program: Program) => Promise<Outcome[]>,
  addFiles = (_folder: string): void => undefined,
): Promise<Outcome> {
  const { agentMain, clientDistance, hostDistance, nodes, patienceMs, say, seed } = options;
  using program = new Program({ seed, patienceMs, ponderMs: PONDER_MS });
  addFiles(program.folder);
  // A host's own rehearsals would freeze the containers of the control.
  const settings = {
    agentMain,
    clientDistance,
    hostDistance,
    images: {},
    rehearsals: false,
    verifyMoves: false,
  };
  await using cluster = await TestCluster.start(nodes, settings);
  await program.importOn(cluster, image);
  const rounds = await play(cluster, program);
  const faults = rounds.flatMap((round) => round.faults);
  if (faults.length > 0) say(`the cluster's logs are in ${keepLogs(cluster, `swarm-${Date.now()}`)}`);
  return {
    conversations: rounds.reduce((sum, round) => sum + round.conversations, 0),
    faults,
    freezes: rounds.flatMap((round) => round.freezes),
  };
}

export const runSwarm = (options: SwarmOptions): Promise<Outcome> =>
  onCluster(options, "python", async (cluster, program) => {
    const { clientDistance, controlMs, drowsy, freezes, hostDistance, ways } = options;
    await using stack = new AsyncDisposableStack();
    const client = Member.inClient(cluster, program, stack);
    const root = ways.includes("route") ? await startProxy(cluster) : undefined;
    const random = new Random(options.seed);
    const isLossy = (crossesClientLink: boolean): boolean =>
      [hostDistance, crossesClientLink ? clientDistance : undefined].some(
        (link) => (link?.lossPercent ?? 0) > 0 || link?.bytesPerSecond !== undefined,
      );
    const outcomes: Outcome[] = [];

    const playDrowsy =
      drowsy === "no"
        ? undefined
        : await startDrowsy(cluster, Member.inClient(cluster, program, stack, "--mute"), {
            root,
            sleeps: drowsy === "yes",
          });
    // Their rounds mostly wait, so they run beside the others.
    let beside: Promise<Outcome[]> | undefined;
    const besideIsOver = async (): Promise<void> => void (await Promise.allSettled([beside]));
    stack.defer(besideIsOver);
    // A drain would move their containers, which keeps them awake.
    const before = (name: FreezeName): Promise<void> =>
      name === "drain" ? besideIsOver() : Promise.resolve();

    for (const isGroup of [false, true]) {
      const own = freezes.filter((name) => (name === "group") === isGroup);
      const hasControl = !isGroup && controlMs > 0;
      if ((own.length === 0 && !hasControl) || !mayGoOn(outcomes, options)) continue;
      await using cast = await startCast(cluster, client, { ...options, isLossy }, { isGroup, root });
      beside ??= playDrowsy?.(options);
      void besideIsOver();
      const play = async (name: string, events: Events): Promise<void> =>
        void outcomes.push(
          await playRound({ ...options, name, lanes: cast.lanes, answerers: cast.members }, events),
        );
      const scene = { cluster, random, subjects: cast.subjects, members: cast.members };
      if (hasControl) await play("control", freezing(scene, [], { ...options, warmUpMs: controlMs }));
      if (own.length > 0 && mayGoOn(outcomes, options))
        await play(isGroup ? "group" : "freezes", freezing(scene, own, options, before));
    }
    return [...outcomes, ...((await (beside ?? playDrowsy?.(options))) ?? [])];
  });
