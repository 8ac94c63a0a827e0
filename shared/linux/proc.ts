/** Reads /proc, where processes may end at any moment. A file or folder that has vanished reads as empty. */

import { closeSync, opendirSync, openSync, readdirSync, readFileSync, readlinkSync, readSync } from "node:fs";

import { GodwitError } from "../error.ts";
import { orUndefined } from "../or-undefined.ts";

/** All reads share this buffer: a freeze reads hundreds of small files, and readFileSync allocates two for each. */
const piece = Buffer.allocUnsafeSlow(64 * 1024);

/** Returns the names in a folder, or none when it is gone. */
export function listFolder(folder: string): string[] {
  return orUndefined(() => readdirSync(folder)) ?? [];
}

/**
 * Yields the names in a folder on demand. A container can have a million descriptors, or files in a folder,
 * and a caller that has seen enough need not wait for the rest. Some names may come twice.
 */
export function* namesIn(folder: string): Generator<string> {
  const opened = orUndefined(() => opendirSync(folder, { bufferSize: 256 }));
  if (opened === undefined) return;
  let isCut = false;
  try {
    for (let entry = opened.readSync(); entry !== null; entry = opened.readSync()) yield entry.name;
  } catch {
    isCut = true;
  } finally {
    opened.closeSync();
  }
  // Some file systems do not report the types of their entries. Node then looks at each entry, and fails at
  // one that has gone in the meantime.
  if (isCut) yield* listFolder(folder);
}

export function readLink(path: string): string {
  return orUndefined(() => readlinkSync(path)) ?? "";
}

/**
 * The kernel escapes line feeds in the names of processes and files, but not carriage returns. Those end a line for a regular
 * expression, so a name could pose as a line of the kernel's.
 */
export const escapeReturns = (text: string): string => text.replaceAll("\r", "\\015");

/** Long names in many mappings or mounts make tables of gigabytes, at little cost for their container. */
const MAX_TEXT_BYTES = 256 * 2 ** 20;

/**
 * Reads a file as latin1, because the names of processes and files may consist of any bytes.
 * @throws GodwitError `refused` if it is too long
 */
export function readText(file: string): string {
  const descriptor = orUndefined(() => openSync(file, "r"));
  if (descriptor === undefined) return "";
  return readAndClose(descriptor);
}

/** Does the same as `readText` with an open file. */
export function readAndClose(descriptor: number): string {
  try {
    for (let text = ""; text.length <= MAX_TEXT_BYTES;) {
      const bytes = readSync(descriptor, piece);
      if (bytes === 0) return text;
      text += escapeReturns(piece.toString("latin1", 0, bytes));
    }
  } catch {
    return "";
  } finally {
    closeSync(descriptor);
  }
  throw new GodwitError(
    "refused",
    `the list of its mappings, mounts or sockets is longer than ${MAX_TEXT_BYTES / 2 ** 20} MiB`,
  );
}

/**
 * Yields the lines of a file of any length, in parts that take less than a millisecond: a container can have
 * a million mappings or connections. The text is decoded as latin1.
 */
export function* linesOf(file: string): Generator<string[]> {
  const descriptor = orUndefined(() => openSync(file, "r"));
  if (descriptor === undefined) return;
  try {
    let rest = "";
    for (let bytes = readPiece(descriptor); bytes > 0; bytes = readPiece(descriptor)) {
      const lines = (rest + escapeReturns(piece.toString("latin1", 0, bytes))).split("\n");
      rest = lines.pop() ?? "";
      yield lines;
    }
    if (rest !== "") yield [rest];
  } finally {
    closeSync(descriptor);
  }
}

function readPiece(descriptor: number): number {
  try {
    return readSync(descriptor, piece, 0, piece.byteLength, null);
  } catch {
    return 0;
  }
}

/** Returns the random number that the kernel has given to this boot of the machine. */
export const readBootId = (): string => readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim();

/** Returns the fields of a stat file that follow the task's name, which may contain blanks and brackets. The state is the first. */
export const fieldsOfStat = (text: string): string[] => text.slice(text.lastIndexOf(")") + 2).split(" ");

/** One of a task's flags (linux/sched.h): the task is exiting. It stays set in a zombie. */
const PF_EXITING = 4;
/** The bit of SIGKILL among pending signals. The kernel sends it to the other threads of a process that exits. */
const KILL_PENDING = 1 << 8;

/** Tells from the fields of its stat file whether a task is on its way out. One that has not begun to exit has only SIGKILL pending. */
export const isEnding = (fields: readonly string[]): boolean =>
  fields[0] !== "Z" && ((Number(fields[6]) & PF_EXITING) !== 0 || (Number(fields[28]) & KILL_PENDING) !== 0);

/** Returns a thread's number inside its container, or 0 when it is in none. */
export function innerId(pid: number, tid: number): number {
  const status = readText(`/proc/${pid}/task/${tid}/status`);
  return Number(/^NSpid:\t\d+\t.*?(\d+)$/m.exec(status)?.[1] ?? 0);
}

/** Yields the host's ids of all threads of a process and of its descendants. */
export function* threadsFrom(first: number): Generator<{ readonly pid: number; readonly tid: number }> {
  // A chain of processes can be deeper than the stack.
  const pids = new Set([first]);
  for (const pid of pids)
    for (const name of listFolder(`/proc/${pid}/task`)) {
      yield { pid, tid: Number(name) };
      for (const child of readText(`/proc/${pid}/task/${name}/children`).split(" ").filter(Boolean))
        pids.add(Number(child));
    }
}
