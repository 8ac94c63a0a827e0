/**
 * Reads POSIX ACLs in tar archives. GNU tar, star and bsdtar write them as text (`SCHILY.acl.access`,
 * `SCHILY.acl.default`), while the kernel expects a binary attribute. Without its ACL, a file's group would
 * get everything that the ACL's mask allows, which may be more than anybody was granted. So an ACL that
 * cannot be read is refused, never dropped. Pure.
 */

import { GodwitError } from "../error.ts";

/** PAX keys of ACLs, with the attributes in which the kernel stores them. */
export const ACL_ATTRIBUTES: ReadonlyMap<string, string> = new Map([
  ["SCHILY.acl.access", "system.posix_acl_access"],
  ["SCHILY.acl.default", "system.posix_acl_default"],
]);
/** PAX key of NFSv4 ACLs, which Linux file systems cannot store. */
export const FOREIGN_ACL = "SCHILY.acl.ace";

const VERSION = 2;
const NO_ID = 0xffff_ffff;
/** Largest number of a user or group. */
export const MAX_ID = 0xffff_fffe;
/** Largest part of /etc/passwd or /etc/group that is read. No image has more users than fit. */
export const MAX_TABLE_BYTES = 4 * 2 ** 20;
/** Largest number of entries: an attribute has up to 64 KiB, and an entry takes eight bytes. */
const MAX_ENTRIES = 8_000;
/**
 * Tags of linux/posix_acl.h, for entries without and with the name of a user or group. Entries are stored in
 * the order of their tags.
 */
const TAGS: { readonly [word: string]: { readonly own: number; readonly named?: number } } = {
  user: { own: 0x01, named: 0x02 },
  group: { own: 0x04, named: 0x08 },
  mask: { own: 0x10 },
  other: { own: 0x20 },
};
const WORDS: { readonly [letter: string]: string } = { u: "user", g: "group", m: "mask", o: "other" };

interface Entry {
  readonly tag: number;
  readonly permissions: number;
  readonly id: number;
}

/** Returns the number of an image's user or group by its name. */
export type NumberOf = (kind: "user" | "group", name: string) => number | undefined;

export interface Acl {
  /** Value of the kernel's attribute. */
  readonly value: Buffer;
  /** Users and groups whose numbers are unknown, and whose entries are left out of `value`. */
  readonly unknown: readonly string[];
}

const refused = (why: string): GodwitError => new GodwitError("invalid", `has an ACL with ${why}`);

function permissionsOf(text: string): number {
  if (!/^[r-][w-][x-]$/.test(text))
    throw refused(`the invalid permissions ${JSON.stringify(text.slice(0, 20))}`);
  return (text.includes("r") ? 4 : 0) | (text.includes("w") ? 2 : 0) | (text.includes("x") ? 1 : 0);
}

/** Returns the text that names a user or group if its number is unknown. */
function entryOf(text: string, numberOf: NumberOf): Entry | string {
  const [short = "", name = "", permissions = "", id] = text.split(":").map((part) => part.trim());
  const word = WORDS[short] ?? short;
  const tag = TAGS[word];
  if (tag === undefined) throw refused(`the invalid entry ${JSON.stringify(text.slice(0, 60))}`);
  if (name === "") return { tag: tag.own, permissions: permissionsOf(permissions), id: NO_ID };
  if (tag.named === undefined) throw refused(`the invalid entry ${JSON.stringify(text.slice(0, 60))}`);
  // star and bsdtar write the number after the name.
  const digits = [id, name].find((part) => part !== undefined && /^\d{1,10}$/.test(part));
  const number = digits === undefined ? numberOf(word === "user" ? "user" : "group", name) : Number(digits);
  if (number === undefined || number > MAX_ID) return `${word} ${JSON.stringify(name.slice(0, 60))}`;
  return { tag: tag.named, permissions: permissionsOf(permissions), id: number };
}

/**
 * Parses the text form of tar archives.
 * @throws GodwitError `invalid` for anything else.
 */
export function parseAcl(text: string, numberOf: NumberOf = () => undefined): Acl {
  const lines = text.split(/[,\n]/).map((line) => line.replace(/#.*/, "").trim());
  const all = lines.filter(Boolean).map((line) => entryOf(line, numberOf));
  const entries = all.filter((entry) => typeof entry !== "string");
  if (entries.length === 0 || entries.length > MAX_ENTRIES) throw refused(`${entries.length} entries`);
  entries.sort((a, b) => a.tag - b.tag || a.id - b.id);
  const value = Buffer.alloc(4 + entries.length * 8);
  value.writeUInt32LE(VERSION);
  for (const [index, { tag, permissions, id }] of entries.entries()) {
    const at = 4 + index * 8;
    value.writeUInt16LE(tag, at);
    value.writeUInt16LE(permissions, at + 2);
    value.writeUInt32LE(id, at + 4);
  }
  return { value, unknown: all.filter((entry) => typeof entry === "string") };
}

/** Looks up names in the texts of an image's /etc/passwd and /etc/group. */
export function numbersOf(passwd: string, group: string): NumberOf {
  const read = (text: string): Map<string, number> =>
    new Map(
      text
        .split("\n")
        .map((line) => line.split(":"))
        .filter(([name = "", , id = ""]) => name !== "" && /^\d{1,10}$/.test(id))
        .map(([name = "", , id]) => [name, Number(id)]),
    );
  const tables = { user: read(passwd), group: read(group) };
  return (kind, name) => tables[kind].get(name);
}
