import { expect, test } from "vitest";

import { parseGrant } from "../../proto/contract/rights.ts";
import { ListAccessResponse } from "../../proto/gen/godwit/v1/access.ts";
import { doubtAbout, outcomeOf } from "./revocation.ts";

const accessOf = (roles: Record<string, string>, callers: string[] = []): ListAccessResponse =>
  ListAccessResponse.create({
    bindings: Object.entries(roles).map(([subject, role]) => ({
      subject,
      grants: role ? [parseGrant(role)] : [],
    })),
    callers,
  });

const ACCESS = accessOf(
  {
    "user:Ben@Example.org": "operator:shop",
    "user:Jörg": "viewer",
    "user:JÖRG": "",
    "user:gone@example.org": "",
    "group:/ops": "operator",
    "group:dev": "viewer",
    "cert:anna": "admin",
    "token:ci": "viewer",
  },
  ["user:Cleo@example.org", "cert:Dan"],
);

test.each([
  ["user:bne@example.org", "did you mean user:Ben@Example.org?"],
  ["user:ben", "did you mean user:Ben@Example.org?"],
  ["user:ben@example.org ", "did you mean user:Ben@Example.org?"],
  ["user:cloe@example.org", "did you mean user:Cleo@example.org?"],
  ["user:JÖRG", "did you mean user:Jörg?"],
  ["user:ci", "did you mean token:ci?"],
  ["cert:dan", "did you mean cert:Dan?"],
  ["group:ops", "did you mean group:/ops?"],
  ["group:Dev", "did you mean group:dev?"],
  ["group:sales", "there is no group:sales"],
  ["user:*", "is no pattern"],
  ["cert:a*", "is no pattern"],
])("revoking %j is refused", (subject, reason) => {
  expect(doubtAbout(subject, ACCESS)).toContain(reason);
});

test.each([
  ["user:ben@example.org", "user:ben@example.org revoked", ""],
  ["user:cleo@example.org", "user:cleo@example.org revoked", ""],
  ["user:gone@example.org", "user:gone@example.org was revoked already", ""],
  [
    "user:zoe@example.org",
    "user:zoe@example.org is locked out, but nobody of that name is known",
    "Check the spelling",
  ],
  ["cert:*", "cert:* revoked", "keep their own roles: cert:anna (admin)"],
  [
    "group:dev",
    "group:dev revoked",
    "user:Ben@Example.org (operator:shop), user:Jörg (viewer), group:/ops (operator)",
  ],
])("revoking %j goes ahead, and says which roles stay", (subject, line, note) => {
  expect(doubtAbout(subject, ACCESS)).toBeUndefined();
  expect(outcomeOf(subject, ACCESS)).toEqual({
    line,
    notes: note === "" ? [] : [expect.stringContaining(note)],
  });
});

test("an unknown name is refused where it could not inherit any role", () => {
  const access = accessOf({ "cert:*": "", "group:dev": "" });
  for (const subject of ["user:zoe@example.org", "cert:zoe"])
    expect(doubtAbout(subject, access)).toContain(`there is no ${subject}`);
});
