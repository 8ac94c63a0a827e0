import { expect, test } from "vitest";

import type { FreezeRecord } from "./freezes.ts";
import type { Note } from "./members.ts";
import { Ledger } from "./verdict.ts";

const note = (end: Note["end"], more: Partial<Note> = {}): Note => ({
  id: "freezes/entry/quick/7",
  end,
  port: 20_000,
  beganMs: 1_000,
  stepsMs: [0, 2_000],
  ...more,
});

function faultsOf(notes: Note[], freezes: FreezeRecord[] = []): string[] {
  const ledger = new Ledger();
  ledger.add(notes);
  return ledger.faults(freezes, true).map(({ words }) => words);
}

test("a conversation is right if each of its ends has gone well, once", () => {
  expect(faultsOf([note("caller"), note("answerer")])).toEqual([]);
  expect(faultsOf([note("caller", { id: "freezes/entry/refused/1" })])).toEqual([]);
});

test.each([
  ["served 2 times", [note("caller"), note("answerer"), note("answerer")]],
  ["its answerer has noted nothing", [note("caller")]],
  ["nobody has opened it", [note("answerer")]],
  ["answerer: read: hangs", [note("caller"), note("answerer", { fault: "read: hangs" })]],
  ["?/?/?/1: answerer: read: a clean end", [note("answerer", { id: "", fault: "read: a clean end" })]],
])("it is wrong with '%s'", (words, notes) => {
  expect(faultsOf(notes)).toEqual([expect.stringContaining(words)]);
});

test("a fault names the freezes in its time, and the state of its socket", () => {
  const sockets = [
    { ports: [7000, 20_000], state: "FIN_WAIT1", unsentBytes: 9, unreadBytes: 0, hasProcess: false },
  ];
  const freeze = (title: string, beganMs: number): FreezeRecord => ({
    ...{ title, beganMs, endedMs: beganMs + 500, words: "", hasFailed: false },
    censuses: new Map([["main-1", { atMs: beganMs, sockets }]]),
  });
  const [words] = faultsOf([note("caller")], [freeze("#1 sleep", 0), freeze("#2 precopy", 2_000)]);
  expect(words).toContain("#2 precopy: FIN_WAIT1, unsent, no process (9 to send, 0 to read) in main-1");
  expect(words).not.toContain("#1");
});
