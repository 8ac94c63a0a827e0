import fc from "fast-check";
import { expect, test } from "vitest";

import { ANY_CERTIFICATE, EVERYTHING, grantText, parseGrant } from "../../../proto/contract/rights.ts";
import { Binding } from "../../../proto/gen/godwit/v1/access.ts";
import { AccessOperations } from "../../../scheduler/operations/access/operations.ts";
import { Drive } from "../../../scheduler/testing/drive.ts";
import { contextOf } from "../../../scheduler/testing/operations-context.ts";
import { type Credential, standingOf, subjectOf } from "./credential.ts";

const OLD: Credential = { kind: "cert", name: "old", isAdminByDefault: true };
const NEW: Credential = { kind: "cert", name: "new", isAdminByDefault: false };
const CALLERS: Credential[] = [OLD, NEW, { kind: "user", name: "ben", groups: ["ops"], expiresAtMs: 1 }];

/** Its log has no binding, like that of a cluster that was upgraded from 0.4. */
const open = (): AccessOperations => new AccessOperations(contextOf(new Drive("n1")));

test("after an upgrade, an older certificate stays an admin's, and a new one has no role", () => {
  expect([OLD, NEW].map((one) => standingOf(open(), one, 0).grants)).toEqual([EVERYTHING, []]);
});

test("removing a name leaves it no role, and gives nobody else one", async () => {
  const subject = fc.constantFrom(...CALLERS.map(subjectOf), ANY_CERTIFICATE, "group:ops", "group:dev");
  const roles = fc.subarray(["admin", "viewer", "operator:shop"]);
  await fc.assert(
    fc.asyncProperty(fc.array(fc.tuple(subject, fc.option(roles)), { maxLength: 20 }), async (steps) => {
      const access = open();
      const rolesOf = (caller: Credential): string[] => standingOf(access, caller, 0).grants.map(grantText);
      for (const [name, given] of steps)
        if (given !== null)
          await access.set(Binding.create({ subject: name, grants: given.map(parseGrant) }));
        else if (access.bindingOf(name) !== undefined) {
          const allowed = CALLERS.map((caller) => (subjectOf(caller) === name ? [] : rolesOf(caller)));
          await access.remove(name);
          for (const [at, caller] of CALLERS.entries())
            expect(allowed[at]).toEqual(expect.arrayContaining(rolesOf(caller)));
        }
    }),
  );
});
