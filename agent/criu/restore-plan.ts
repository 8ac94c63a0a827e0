/** Completes the plan of a restore when its dump is here, and changes the dump to fit. Idempotent. */

import { readFileSync, writeFileSync } from "node:fs";

import { changeDumpFiles } from "./dump-files/archive.ts";
import { edited, editedEach, withDefault } from "./dump-files/edited-message.ts";
import { CORE_MAGIC, imageEntries, imageOf } from "./dump-files/image-entries.ts";
import { namelessFiles } from "./dump-files/nameless-files.ts";
import { markPeerUsers } from "./dump-files/peer-users.ts";
import { prepareTerminals } from "./dump-files/terminals.ts";
import { addToPlan, type Entry, parseNote } from "./plan.ts";
import type { ProcessSettings } from "./settings/settings.ts";
import { savedSockets } from "./settings/socket-settings.ts";

/** The fields thread_core.futex_rla and tc.timers.posix of CRIU's core_entry, and notify_thread_id of such a timer. */
const [ROBUST_LIST, POSIX_TIMERS, SIGNALLED_THREAD] = [[5, 1], [3, 7, 4], 11];

/** This process's descriptors of shared memory that is filled already. */
export interface FilledSegments {
  readonly memfds: readonly number[];
  /** The IPC namespace that holds the System V segments. */
  readonly ipcNamespace?: number;
}

/** @param notes what the source has noted about tasks */
export function completePlan(
  imagesDir: string,
  settings: readonly ProcessSettings[],
  notes: readonly string[],
  { ipcNamespace, memfds }: FilledSegments = { memfds: [] },
): void {
  const agent = process.pid;
  const entries = [...notes.map(parseNote), ...namelessFiles(imagesDir), ...preparePeerUsers(imagesDir)];
  for (const [session, number] of prepareTerminals(imagesDir))
    entries.push({ kind: "terminal", session, number });
  if (ipcNamespace !== undefined) entries.push({ kind: "ipc", agent, descriptor: ipcNamespace });
  for (const descriptor of memfds) entries.push({ kind: "segment", agent, descriptor });
  for (const { exitCode: code, personality: value, pid: task } of settings) {
    if (value !== undefined) entries.push({ kind: "personality", task, value });
    if (code !== undefined) entries.push({ kind: "exit", task, code });
  }
  // The library gives these lists to their threads after the switch; agent/c/criu/corrections/locks.c says why.
  changeTasks(imagesDir, entries, "robust", (core) => edited(core, ROBUST_LIST, 0));
  changeTasks(imagesDir, entries, "own_timers", (core, task) =>
    editedEach(core, POSIX_TIMERS, (timer) => withDefault(timer, SIGNALLED_THREAD, task)),
  );
  addToPlan(imagesDir, entries);
}

function preparePeerUsers(imagesDir: string): Entry[] {
  const path = `${imagesDir}/files.img`;
  const { files, marks } = markPeerUsers(readFileSync(path), savedSockets(imagesDir));
  if (marks.length > 0) writeFileSync(path, files);
  return marks;
}

/** Changes the dump of each task that has a note of this kind. */
function changeTasks(
  imagesDir: string,
  entries: readonly Entry[],
  kind: "robust" | "own_timers",
  change: (core: Uint8Array, task: number) => Uint8Array,
): void {
  const changeOf = (task: number) => (file: Buffer) =>
    imageOf(
      CORE_MAGIC,
      imageEntries(file, CORE_MAGIC).map((core) => change(core, task)),
    );
  const tasks = entries.flatMap((entry) => (entry.kind === kind ? Number(entry.task) : []));
  if (tasks.length > 0)
    changeDumpFiles(imagesDir, new Map(tasks.map((task) => [`core-${task}.img`, changeOf(task)])));
}
