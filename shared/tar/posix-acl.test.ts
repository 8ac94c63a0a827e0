import { expect, test } from "vitest";

import { numbersOf, parseAcl } from "./posix-acl.ts";

/** `getfattr -e hex` shows this for the ACL u::rw-,u:33:rwx,g::---,m::rwx,o::---. */
const EXPECTED = "0200000001000600ffffffff020007002100000004000000ffffffff10000700ffffffff20000000ffffffff";
const NAMED = "user::rw-,user:www-data:rwx,group::---,mask::rwx,other::---";

test.each([
  ["numbers", "user::rw-,user:33:rwx,group::---,mask::rwx,other::---"],
  [
    "names and numbers, as bsdtar and star do",
    "user::rw-\nuser:www-data:rwx:33\ngroup::---\nmask::rwx\nother::---\n",
  ],
  ["names alone, as GNU tar does", NAMED],
  ["another order, short words, a comment", "o::---,m::rwx,g::---,u:33:rwx #effective:rwx\nu::rw-"],
])("an ACL with %s is parsed", (_form, text) => {
  const numberOf = numbersOf("root:x:0:0:root:/root:/bin/sh\nwww-data:x:33:33::/:/bin/false\n", "");
  expect(parseAcl(text, numberOf)).toEqual({ value: Buffer.from(EXPECTED, "hex"), unknown: [] });
});

test("an ACL entry for an unknown user is left out and reported, and the group keeps its own permissions", () => {
  expect(parseAcl(NAMED)).toEqual({
    value: parseAcl("u::rw-,g::---,m::rwx,o::---").value,
    unknown: ['user "www-data"'],
  });
  expect(parseAcl("user::rw-,user:4294967295:rwx,group::---,other::---").unknown).toHaveLength(1);
});

test.each([
  ["user::rw-,everybody::rwx", 'the invalid entry "everybody::rwx"'],
  ["user::rw-,mask:5:rwx", 'the invalid entry "mask:5:rwx"'],
  ["user::rws,group::---,other::---", 'the invalid permissions "rws"'],
  ["", "with 0 entries"],
])("an ACL of '%s' is refused", (text, why) => {
  expect(() => parseAcl(text)).toThrow(why);
});
