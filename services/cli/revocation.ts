/** Checks that a revocation removes the roles that the admin intends to remove. Pure. */

import { ANY_CERTIFICATE, foldedSubject, grantsText } from "../../proto/contract/rights.ts";
import type { Binding, ListAccessResponse } from "../../proto/gen/godwit/v1/access.ts";
import { distance } from "../../shared/text/suggest.ts";

const MAX_LISTED = 10;

const kindOf = (subject: string): string => subject.slice(0, subject.indexOf(":"));
const plainName = (subject: string): string =>
  subject
    .slice(subject.indexOf(":") + 1)
    .normalize("NFKC")
    .toLowerCase()
    .trim();
const hasRoles = ({ grants }: Binding): boolean => grants.length > 0;
const isSame = (a: string, b: string): boolean => foldedSubject(a) === foldedSubject(b);

function listed(bindings: readonly Binding[]): string {
  const shown = bindings
    .slice(0, MAX_LISTED)
    .map(({ grants, subject }) => `${subject} (${grantsText(grants)})`);
  return `${shown.join(", ")}${bindings.length > MAX_LISTED ? ` and ${bindings.length - MAX_LISTED} more` : ""}`;
}

/** Two names look alike if they differ only in kind, in case, in a missing domain, or by one typo. */
function looksLike(a: string, b: string): boolean {
  const [one, other] = [plainName(a), plainName(b)];
  if (one === other) return true;
  if (kindOf(a) !== kindOf(b)) return false;
  if (one.split("@")[0] === other || other.split("@")[0] === one) return true;
  return Math.abs(one.length - other.length) <= 1 && other !== "*" && distance(one, other) <= 1;
}

/** Lists the other names that may still have roles, and that the admin could have meant. */
function lookalikes(subject: string, { bindings, callers }: ListAccessResponse): string[] {
  const revoked = new Set(bindings.flatMap((one) => (hasRoles(one) ? [] : foldedSubject(one.subject))));
  return [...new Set([...bindings.map((one) => one.subject), ...callers])].filter(
    (other) => !isSame(other, subject) && !revoked.has(foldedSubject(other)) && looksLike(subject, other),
  );
}

const ownOf = (subject: string, { bindings }: ListAccessResponse): Binding[] =>
  bindings.filter((one) => isSame(one.subject, subject));
const hasCalled = (subject: string, { callers }: ListAccessResponse): boolean =>
  callers.some((one) => isSame(one, subject));
export const groupsWithRoles = ({ bindings }: ListAccessResponse): Binding[] =>
  bindings.filter((one) => kindOf(one.subject) === "group" && hasRoles(one));

/** Says why this certificate, user or group is probably the wrong one to revoke. Undefined means that there is no doubt. */
export function doubtAbout(subject: string, access: ListAccessResponse): string | undefined {
  // The API says what is wrong with a subject of no known kind.
  if (!/^(cert|user|group):./.test(subject)) return undefined;
  const own = ownOf(subject, access);
  if (subject === ANY_CERTIFICATE || own.some(hasRoles)) return undefined;
  const isKnown = own.length > 0 || hasCalled(subject, access);
  const alike = lookalikes(subject, access);
  // A known name is no typo. But an earlier revocation may have created it, beside the spelling that has the roles.
  const meant = isKnown ? alike.filter((other) => plainName(other) === plainName(subject)) : alike;
  if (meant.length > 0 && !hasCalled(subject, access))
    return `${subject} has no roles of its own; did you mean ${meant.slice(0, MAX_LISTED).join(" or ")}?`;
  if (isKnown) return undefined;
  if (subject.includes("*"))
    return `${subject} is no pattern; only ${ANY_CERTIFICATE} stands for several names.`;
  const kind = kindOf(subject);
  const others = access.bindings.find((one) => one.subject === ANY_CERTIFICATE);
  const inherits =
    kind === "cert"
      ? others === undefined || hasRoles(others)
      : kind === "user" && groupsWithRoles(access).length > 0;
  return inherits ? undefined : `there is no ${subject}; 'godwit access ls' lists all names.`;
}

/** Describes a revocation's effect, and the roles that it leaves. `before` is the list from before it. */
export function outcomeOf(subject: string, before: ListAccessResponse): { line: string; notes: string[] } {
  const kind = kindOf(subject);
  const rest = before.bindings.filter((one) => hasRoles(one) && !isSame(one.subject, subject));
  const notes: string[] = [];
  const keeping = (what: string, kinds: readonly string[]): void => {
    const bindings = rest.filter((one) => kinds.includes(kindOf(one.subject)));
    if (bindings.length > 0) notes.push(`${what}: ${listed(bindings)}.`);
  };
  if (subject === ANY_CERTIFICATE) keeping("These certificates keep their own roles", ["cert"]);
  else if (kind === "group")
    keeping("Its members keep the roles that they have through these names", ["user", "group"]);
  const twins = rest.filter((one) => plainName(one.subject) === plainName(subject));
  if (twins.length > 0) notes.push(`These similar names keep their roles: ${listed(twins)}.`);
  const own = ownOf(subject, before);
  if (own.length > 0 && !own.some(hasRoles)) return { line: `${subject} was revoked already`, notes };
  if (subject === ANY_CERTIFICATE || own.length > 0 || hasCalled(subject, before))
    return { line: `${subject} revoked`, notes };
  notes.push(
    "It had no roles of its own, and has not called this API since the API started. Check the spelling against 'godwit audit'.",
  );
  return { line: `${subject} is locked out, but nobody of that name is known`, notes };
}
