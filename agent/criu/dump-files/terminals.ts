/**
 * Prepares the terminals of a dump for their restore. agent/c/criu/corrections/terminals.c needs to know which session has
 * which controlling terminal, and explains why CRIU cannot restore that alone.
 */

import { existsSync, readFileSync, writeFileSync } from "node:fs";

import { edited } from "./edited-message.ts";
import {
  fieldsOf,
  FILES_MAGIC,
  FileType,
  imageEntries,
  imageOf,
  isOfType,
  numberAt,
  readMessages,
  regularFileOf,
} from "./image-entries.ts";

const TTY_INFO_MAGIC = 0x59453036;
const PTY = 1;

/** Field numbers of CRIU's messages (tty.proto, fdinfo.proto, regfile.proto). */
const TtyInfo = { id: 1, type: 2, session: 6, pty: 12 } as const;
const Pty = { index: 1 } as const;
const File = { id: 2, reg: 3, tty: 19 } as const;
const TtyFile = { infoId: 2, regularId: 6 } as const;
const RegularFile = { name: 6 } as const;

/** CRIU's id is twice the terminal's number, plus one for the master. */
const isMaster = (infoId: number): boolean => (infoId & 1) === 1;

/** Returns terminals (N of /dev/pts/N) by the session that they control. Pure. */
export const controllingTerminals = (ttyInfo: Uint8Array): Map<number, number> =>
  readMessages(() => terminalsIn(ttyInfo));

function terminalsIn(ttyInfo: Uint8Array): Map<number, number> {
  const terminals = new Map<number, number>();
  for (const entry of imageEntries(ttyInfo, TTY_INFO_MAGIC)) {
    const { numbers, bytes } = fieldsOf(entry);
    const session = numbers.get(TtyInfo.session) ?? 0;
    const pty = bytes.get(TtyInfo.pty);
    if (numbers.get(TtyInfo.type) !== PTY || session === 0 || pty === undefined) continue;
    terminals.set(session, fieldsOf(pty).numbers.get(Pty.index) ?? 0);
  }
  return terminals;
}

/** Appends ":N" to the names of these terminals' masters. Idempotent. Pure. */
export const nameMasters = (files: Uint8Array, terminals: ReadonlySet<number>): Buffer =>
  readMessages(() => withNamedMasters(files, terminals));

function withNamedMasters(files: Uint8Array, terminals: ReadonlySet<number>): Buffer {
  const entries = [...imageEntries(files, FILES_MAGIC)];
  const names = new Map<number, number>();
  for (const entry of entries) {
    const tty = isOfType(entry, FileType.terminal) ? fieldsOf(entry).bytes.get(File.tty) : undefined;
    if (tty === undefined) continue;
    const { numbers } = fieldsOf(tty);
    const infoId = numbers.get(TtyFile.infoId) ?? 0;
    const terminal = infoId >> 1;
    if (isMaster(infoId) && terminals.has(terminal)) names.set(numbers.get(TtyFile.regularId) ?? 0, terminal);
  }
  return imageOf(
    FILES_MAGIC,
    entries.map((entry) => {
      const terminal = names.get(numberAt(entry, [File.id]) ?? 0);
      if (terminal === undefined) return entry;
      const name = Buffer.from(regularFileOf(entry)?.bytes.get(RegularFile.name) ?? []).toString("latin1");
      if (!name.endsWith("/ptmx")) return entry;
      return edited(entry, [File.reg, RegularFile.name], Buffer.from(`${name}:${terminal}`, "latin1"));
    }),
  );
}

/**
 * Lists the masters of terminals before their slaves. CRIU takes the first two openings of a terminal for its
 * two ends. If both are slaves, it drops the unread output and writes the unread input as output. Pure.
 */
const mastersFirst = (ttyInfo: Uint8Array): Buffer =>
  readMessages(() => {
    const rank = (entry: Uint8Array): number =>
      isMaster(fieldsOf(entry).numbers.get(TtyInfo.id) ?? 0) ? 0 : 1;
    const entries = [...imageEntries(ttyInfo, TTY_INFO_MAGIC)];
    return imageOf(
      TTY_INFO_MAGIC,
      entries.toSorted((a, b) => rank(a) - rank(b)),
    );
  });

/**
 * Orders the terminals of a dump, and renames the masters of controlling ones in its list of files. Returns which
 * session has which terminal.
 */
export function prepareTerminals(imagesDir: string): ReadonlyMap<number, number> {
  const info = `${imagesDir}/tty-info.img`;
  if (!existsSync(info)) return new Map();
  const ordered = mastersFirst(readFileSync(info));
  writeFileSync(info, ordered);
  const terminals = controllingTerminals(ordered);
  if (terminals.size === 0) return terminals;
  const files = `${imagesDir}/files.img`;
  writeFileSync(files, nameMasters(readFileSync(files), new Set(terminals.values())));
  return terminals;
}
