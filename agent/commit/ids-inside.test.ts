import { expect, test } from "vitest";

import { parseAcl } from "../../shared/tar/posix-acl.ts";
import { GUEST_ROOT } from "../model/guest.ts";
import { attributeInside, idInside } from "./ids-inside.ts";

test("the host's root does not become the container's", () => {
  expect([0, GUEST_ROOT, GUEST_ROOT + 33].map((id) => idInside(id, GUEST_ROOT))).toEqual([65_534, 0, 33]);
});

test("users and groups in ACLs are translated", () => {
  const acl = (root: number): Buffer =>
    parseAcl(`user::rw-,user:${root + 33}:r--,group::r--,group:${root + 4}:r--,mask::r--,other::---`).value;
  expect(attributeInside("system.posix_acl_default", acl(GUEST_ROOT), GUEST_ROOT)).toEqual(acl(0));
});

test("file capabilities for the container's root hold for every root", () => {
  const sets = "00040000000000000000000000000000";
  const stored = Buffer.from(`01000003${sets}00ca9a3b`, "hex");
  expect(attributeInside("security.capability", stored, GUEST_ROOT).toString("hex")).toBe(`01000002${sets}`);
  expect(attributeInside("security.capability", stored, 0)).toEqual(stored);
});
