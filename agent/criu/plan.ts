/** Writes the plan, which is all that the agent tells its library in CRIU. agent/c/criu/plan.h has the other side. */

import { appendFileSync, rmSync } from "node:fs";

import { GodwitError } from "../../shared/error.ts";
import { type ChangeName, changesIn } from "./changes.ts";

/** The source notes these things because CRIU would lose them. Tasks have the ids that they have inside the container. */
const NOTES = {
  /** The task is in an interrupted system call. The deadline of a timed wait is by the container's clock. */
  call: ["task", "number", "code", "deadlineNs"],
  /** The signal of this timer was pending after the dump. */
  due: ["task", "signal", "timer"],
  attribute: ["task", "which", "value"],
  key: ["task", "start", "bytes", "protection", "key"],
  seal: ["task", "start", "bytes"],
  /** The task holds robust mutexes, whose list begins at `head`. */
  robust: ["task", "head"],
  /** When the task exits, the kernel adds `adjustment` to a System V semaphore (SEM_UNDO). */
  undo: ["task", "set", "number", "adjustment"],
  /** Timers signal this main thread, and the dump lacks its id. */
  own_timers: ["task"],
  /** This System V segment is marked as removed: the last detach destroys it. */
  removed: ["segment"],
} as const;

/** The numeric fields of each kind of entry. Some kinds have a text too. */
export const ENTRIES = {
  /** The text is the name of a change. */
  on: [],
  /** The text is the container's root, as in /proc/PID/root. */
  dump: [],
  /** The text is the file of the container's network namespace. */
  restore: ["rootId"],
  /** The text is the file of the container's user namespace. `faultDevice` is CRIU's descriptor of /dev/userfaultfd. */
  guest: ["faultDevice"],
  /** The text is the link of an open file whose name was removed, followed by another name of that file. */
  other_name: ["inode", "linkBytes"],
  /** The agent's descriptor of a segment that is already filled, or of the IPC namespace with filled System V segments. */
  segment: ["agent", "descriptor"],
  ipc: ["agent", "descriptor"],
  terminal: ["session", "number"],
  /** A unix socket with this mark shows the first user to its peer, and sees the second. */
  users: ["mark", "shownUid", "shownGid", "seenUid", "seenGid"],
  personality: ["task", "value"],
  exit: ["task", "code"],
  /** The text is a path under which CRIU will open a file of O_TMPFILE. Such files are counted from 0. */
  nameless: ["file"],
  ...NOTES,
} as const;

type Kind = keyof typeof ENTRIES;
export type Entry = {
  [K in Kind]: { readonly kind: K; readonly text?: string | Uint8Array } & {
    readonly [Field in (typeof ENTRIES)[K][number]]: number | bigint;
  };
}[Kind];

const planFile = (imagesDir: string): string => `${imagesDir}/godwit-plan.log`;

/** Returns an entry without its text. A note travels in this form. */
export const lineOf = (entry: Entry): string =>
  [
    entry.kind,
    ...ENTRIES[entry.kind].map((field) => `${entry[field as keyof Entry] as unknown as bigint}`),
  ].join(" ");

/** Reads a note, which may come from another host. Pure. */
export function parseNote(line: string): Entry {
  const [kind = "", ...numbers] = line.split(" ");
  const fields = Object.hasOwn(NOTES, kind) ? NOTES[kind as keyof typeof NOTES] : undefined;
  if (fields?.length !== numbers.length || !numbers.every((number) => /^-?\d{1,19}$/.test(number)))
    throw new GodwitError(
      "refused",
      "its tasks have a state that this host does not know; upgrade this host",
    );
  return {
    kind,
    ...Object.fromEntries(fields.map((field, at) => [field, BigInt(numbers[at] ?? 0)])),
  } as Entry;
}

/** CRIU must be waiting: for its request, or at a notification. */
export function addToPlan(imagesDir: string, entries: readonly Entry[]): void {
  const parts = entries.flatMap((entry) => {
    const text = Buffer.from(entry.text ?? "");
    if (text.includes(0)) throw new GodwitError("refused", "a name in the dump has a null byte");
    return [Buffer.from(`${lineOf(entry)}\t`), text, Buffer.of(0)];
  });
  appendFileSync(planFile(imagesDir), Buffer.concat(parts), { mode: 0o600 });
}

export interface Plan {
  readonly imagesDir: string;
  readonly without?: readonly ChangeName[] | undefined;
  readonly entries: readonly [Extract<Entry, { kind: "dump" | "restore" }>, ...Entry[]];
}

/** Writes what the library needs when CRIU starts. */
export function beginPlan({ entries, imagesDir, without }: Plan): void {
  rmSync(planFile(imagesDir), { force: true });
  const changes = changesIn(entries[0].kind, without).map((text): Entry => ({ kind: "on", text }));
  addToPlan(imagesDir, [...entries, ...changes]);
}
