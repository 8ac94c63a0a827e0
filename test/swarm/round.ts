/** Lets members talk while something happens to their containers, and judges their conversations. */

import { setTimeout as delay } from "node:timers/promises";

import { messageOf } from "../../shared/error.ts";
import { freeze, type FreezeName, type FreezeRecord, type Scene } from "./freezes.ts";
import type { Lane, Member } from "./members.ts";
import { clock, type Fault, Ledger } from "./verdict.ts";

export interface Round {
  readonly name: string;
  /** The members that open conversations. */
  readonly lanes: ReadonlyMap<Member, readonly Lane[]>;
  /** Further members, which only answer. */
  readonly answerers: readonly Member[];
  readonly patienceMs: number;
  readonly say: (line: string) => void;
  readonly signal: AbortSignal;
}

export interface Outcome {
  readonly conversations: number;
  readonly faults: readonly Fault[];
  readonly freezes: readonly FreezeRecord[];
}

/** This runs during a round. `collect` reads the notes of members that are not moving, by default of all. */
export type Events = (
  collect: (members?: Member[]) => Promise<Ledger>,
  freezes: FreezeRecord[],
) => Promise<void>;

/** The answerer of a failed conversation gets this long to say what it has seen. */
const LAST_WORDS_MS = 3_000;

export async function playRound(round: Round, events: Events): Promise<Outcome> {
  const { name, lanes, patienceMs, say, signal } = round;
  const ledger = new Ledger();
  const freezes: FreezeRecord[] = [];
  const faults: Fault[] = [];
  const collect = async (members = [...lanes.keys(), ...round.answerers]): Promise<Ledger> => {
    for (const member of new Set(members)) ledger.add(await member.takeNotes());
    return ledger;
  };
  let seconds = 0;
  try {
    await Promise.all([...lanes].map(([member, own]) => member.begin(name, own)));
    const beganMs = performance.now();
    await events(collect, freezes);
    seconds = (performance.now() - beganMs) / 1_000;
    await Promise.all(lanes.keys().map((member) => member.end()));
    for (const member of lanes.keys()) await member.untilItSays(`${name} is over`, patienceMs + 30_000);
    const deadlineMs = performance.now() + patienceMs;
    if ((await collect()).hasFault) await delay(LAST_WORDS_MS, undefined, { signal });
    while ((await collect()).awaitsAnswerer && performance.now() < deadlineMs)
      await delay(250, undefined, { signal });
  } catch (error) {
    signal.throwIfAborted();
    // The notes so far often explain it.
    faults.push({ kind: "round", way: name, words: `it could not be completed: ${messageOf(error)}` });
  }
  const isComplete = faults.length === 0;
  for (const { title, words, hasFailed } of freezes)
    if (hasFailed)
      faults.push({ kind: "freeze", way: title.split(" ")[1] ?? "", words: `${title}: ${words}` });
  faults.push(...ledger.faults(freezes, isComplete));
  const { called } = ledger;
  for (const { way } of isComplete ? [...lanes.values()].flat() : [])
    if (!called.some((id) => id.split("/")[1] === way))
      faults.push({ kind: "round", way, words: "nothing was said" });
  say(
    `${name}: ${called.length} conversations in ${Math.round(seconds)} s, ${freezes.length} freezes, ${faults.length} faults`,
  );
  // The report comes last, and a run may be interrupted before it.
  for (const { words } of faults.slice(0, 5)) say(`  ${words.split("\n", 1).join()}`);
  return { conversations: called.length, faults, freezes };
}

export interface Pace {
  /** Time for the swarm to reach its states, before the first freeze. */
  readonly warmUpMs: number;
  /** Longest time between two freezes. */
  readonly gapMs: number;
  readonly stopsAtFault: boolean;
}

/** After a round that could not be completed, its members are in no state for another. */
export const mayGoOn = (outcomes: readonly Outcome[], { stopsAtFault }: Pace): boolean =>
  outcomes.every(({ faults }) => !faults.some(({ kind }) => stopsAtFault || kind === "round"));

/** Returns the events of a round in which these freezes follow each other. */
export const freezing =
  (
    scene: Scene,
    names: readonly FreezeName[],
    { say, signal, ...pace }: Pace & Pick<Round, "say" | "signal">,
    before?: (name: FreezeName) => Promise<unknown>,
  ): Events =>
  async (collect, freezes) => {
    await delay(pace.warmUpMs, undefined, { signal });
    for (const name of names) {
      await before?.(name);
      const record = await freeze(scene, name, freezes.length + 1);
      freezes.push(record);
      say(`${clock(record.beganMs)} ${record.title}: ${record.hasFailed ? "FAILED: " : ""}${record.words}`);
      await delay(pace.gapMs / 2 + scene.random.below(pace.gapMs / 2), undefined, { signal });
      if (((await collect()).hasFault || record.hasFailed) && pace.stopsAtFault) return;
    }
  };
