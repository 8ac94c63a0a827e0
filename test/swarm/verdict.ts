/** Judges conversations by the notes of their ends, and says what a wrong one has been through. Pure. */

import { stateWords } from "./census.ts";
import type { FreezeRecord } from "./freezes.ts";
import { type Kind, type KindName, KINDS } from "./kinds.ts";
import type { Note } from "./members.ts";

export interface Fault {
  /** Both are "?" if a conversation has ended before it was named, or if the fault is none of a conversation. */
  readonly kind: string;
  readonly way: string;
  readonly words: string;
}

const endOf = ({ beganMs, stepsMs }: Note): number => beganMs + (stepsMs.at(-1) ?? 0);
export const clock = (ms: number): string => new Date(ms).toISOString().slice(11, 23);

/** A refused connection has no answerer, and the echo of datagrams notes only faults. */
function isAnswered(id: string): boolean {
  const kind: Kind = KINDS[id.split("/")[2] as KindName];
  return kind.protocol === "web" || (kind.protocol === "tcp" && kind.listener !== "none");
}

/** The notes of one round. */
export class Ledger {
  readonly #notes = new Map<string, Note[]>();
  #nameless = 0;
  /** Whether some end has noted a fault so far. */
  hasFault = false;

  add(notes: readonly Note[]): void {
    for (const note of notes) {
      const id = note.id || `?/?/?/${(this.#nameless += 1)}`;
      this.#notes.set(id, [...(this.#notes.get(id) ?? []), note]);
      this.hasFault ||= note.fault !== undefined;
    }
  }

  /** The ids of the conversations that their callers have ended. */
  get called(): string[] {
    return [...this.#notes]
      .filter(([, notes]) => notes.some(({ end }) => end === "caller"))
      .map(([id]) => id);
  }

  /** Whether a conversation has gone well for its caller, and its answerer is still at it. */
  get awaitsAnswerer(): boolean {
    return this.#notes
      .entries()
      .some(([id, [note, other]]) => note?.end === "caller" && !note.fault && !other && isAnswered(id));
  }

  /** @param isComplete whether all ends have had the time to write their notes */
  faults(freezes: readonly FreezeRecord[], isComplete: boolean): Fault[] {
    return [...this.#notes].flatMap(([id, notes]) => {
      const wrong = notes
        .filter((note) => note.fault !== undefined)
        .map(({ end, fault }) => `${end}: ${fault}`);
      const served = notes.filter(({ end }) => end === "answerer").length;
      if (served > 1) wrong.push(`served ${served} times`);
      if (wrong.length === 0 && !isComplete) return [];
      if (wrong.length === 0 && served === notes.length) wrong.push("nobody has opened it");
      if (wrong.length === 0 && served === 0 && isAnswered(id)) wrong.push("its answerer has noted nothing");
      if (wrong.length === 0) return [];
      const [, way = "?", kind = "?"] = id.split("/");
      const lines = [`${id}: ${wrong.join("; ")}`, ...notes.map(timeline), ...passedThrough(notes, freezes)];
      return [{ kind, way, words: lines.join("\n    ") }];
    });
  }
}

const timeline = ({ beganMs, end, port, stepsMs }: Note): string =>
  `${end}, port ${port}: began at ${clock(beganMs)}, its steps and its end after ${stepsMs.join(" ")} ms`;

/** Names the first freezes in the life of a conversation, with the state of its socket in each. */
function passedThrough(notes: readonly Note[], freezes: readonly FreezeRecord[]): string[] {
  const [fromMs, toMs] = [Math.min(...notes.map(({ beganMs }) => beganMs)), Math.max(...notes.map(endOf))];
  const during = freezes.filter(({ beganMs, endedMs }) => beganMs <= toMs && endedMs >= fromMs);
  if (during.length === 0) return ["nothing was frozen meanwhile"];
  return during.slice(0, 3).map(({ censuses, title }) => {
    const found = [...censuses].flatMap(([subject, { atMs, sockets }]) =>
      sockets
        .filter(({ ports }) => notes.some(({ port }) => ports.includes(port)))
        .map(
          (row) =>
            `${stateWords(row)} (${row.unsentBytes} to send, ${row.unreadBytes} to read) in ${subject} at ${clock(atMs)}`,
        ),
    );
    const times = [...censuses].map(([subject, { atMs }]) => `${subject} at ${clock(atMs)}`);
    return `${title}: ${found.join("; ") || `no such socket was listed (${times.join(", ") || "no freeze was seen"})`}`;
  });
}

function counted(names: readonly string[]): string {
  const groups = [...Map.groupBy(names, (name) => name)].sort(([a], [b]) => a.localeCompare(b));
  return groups.map(([name, all]) => `${name} ×${all.length}`).join("; ");
}

/** Says for each kind through which ways it has failed, with its first faults in full. */
export const faultWords = (faults: readonly Fault[], examples: number): string[] =>
  [...Map.groupBy(faults, ({ kind }) => kind)].flatMap(([kind, all]) => [
    `WRONG ${kind}: ${counted(all.map(({ way }) => way))}`,
    ...all.slice(0, examples).map(({ words }) => `  ${words}`),
  ]);

/** Says in which states the freezes have found sockets. */
export const statesFound = (freezes: readonly FreezeRecord[]): string =>
  counted(
    freezes.flatMap(({ censuses }) =>
      [...censuses.values()].flatMap(({ sockets }) => sockets.map(stateWords)),
    ),
  );
