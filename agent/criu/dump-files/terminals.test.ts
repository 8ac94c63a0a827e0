import { expect, test } from "vitest";

import { messageOf } from "./edited-message.ts";
import { fieldsOf, imageEntries, imageOf } from "./image-entries.ts";
import { controllingTerminals, nameMasters } from "./terminals.ts";

const TTY_INFO = 0x59453036;
const FILES = 0x56303138;

const terminal = (index: number, session: number, type = 1): Uint8Array =>
  messageOf({ 1: index * 2, 2: type, 6: session, 7: session, 12: messageOf({ 1: index }) });

const regular = (id: number, name: string): Uint8Array =>
  messageOf({ 1: 1, 2: id, 3: messageOf({ 1: id, 2: 2, 6: name, 7: 9 }) });
const tty = (id: number, infoId: number, regularId: number): Uint8Array =>
  messageOf({ 1: 11, 2: id, 19: messageOf({ 1: id, 2: infoId, 3: 2, 6: regularId }) });

test("controllingTerminals finds the pseudoterminal of each session, and ignores other terminals", () => {
  const image = imageOf(TTY_INFO, [terminal(3, 57), terminal(0, 0), terminal(4, 80), terminal(5, 90, 4)]);
  expect([...controllingTerminals(image)]).toEqual([
    [57, 3],
    [80, 4],
  ]);
  expect(controllingTerminals(Buffer.alloc(3)).size).toBe(0);
});

test("nameMasters gives the master of each controlling terminal a unique name, and changes nothing else", () => {
  const image = imageOf(FILES, [
    regular(10, "/dev/pts/ptmx"),
    tty(11, 3 * 2 + 1, 10),
    regular(12, "/dev/pts/ptmx"),
    tty(13, 4 * 2 + 1, 12),
    regular(14, "/dev/pts/3"),
    tty(15, 3 * 2, 14),
  ]);
  const named = nameMasters(image, new Set([3]));
  const names = [...imageEntries(named, FILES)].flatMap((entry) => {
    const file = fieldsOf(entry).bytes.get(3);
    return file === undefined ? [] : [Buffer.from(fieldsOf(file).bytes.get(6) ?? []).toString()];
  });
  expect(names).toEqual(["/dev/pts/ptmx:3", "/dev/pts/ptmx", "/dev/pts/3"]);
  expect(nameMasters(named, new Set([3]))).toEqual(named);
  expect(nameMasters(image, new Set())).toEqual(image);
});
