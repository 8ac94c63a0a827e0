/** Roles, the rights that they consist of, and who has which. Pure. */

import type { Grant } from "../gen/godwit/v1/access.ts";
import { GodwitError } from "../../shared/error.ts";
import { isName } from "./ids.ts";

export const DEFAULT_PROJECT = "default";

export const projectOfSpec = (spec: { readonly project: string } | undefined): string | undefined =>
  spec && (spec.project || DEFAULT_PROJECT);

/** "hosts" and "admin" exist only cluster-wide. docs/access.md says what each right allows. */
const RIGHTS = [
  "view",
  "run",
  "move",
  "logs",
  "exec",
  "files",
  "checkpoint",
  "secrets",
  "hosts",
  "admin",
] as const;
export type Right = (typeof RIGHTS)[number];

/** Each right is also a role of its own, which includes "view". */
const ROLES = new Map<string, readonly Right[]>([
  ...RIGHTS.map((right) => [right, ["view", right]] as const),
  ["viewer", ["view"]],
  ["operator", RIGHTS.filter((right) => right !== "admin")],
  ["admin", RIGHTS],
]);
const isOfCluster = (role: string): boolean => role === "hosts" || role === "admin";

export const EVERYTHING: readonly Grant[] = [{ role: "admin", project: "" }];

const gives = ({ project, role }: Grant, right: Right): boolean =>
  ROLES.get(role)?.includes(right) === true && (project === "" || !isOfCluster(right));

/** @param project undefined asks for the right in the whole cluster */
export const hasRight = (grants: readonly Grant[], right: Right, project?: string): boolean =>
  grants.some((grant) => (grant.project === "" || grant.project === project) && gives(grant, right));

/** Lists the projects in which the grants give the right. The empty name stands for the whole cluster. */
export const projectsWith = (grants: readonly Grant[], right: Right): string[] => [
  ...new Set(grants.filter((grant) => gives(grant, right)).map(({ project }) => project)),
];

/** Whether somebody who runs a container in `project` may give it an image of `owner`. That lets them read its files. */
export const mayRunImagesOf = (
  grants: readonly Grant[],
  owner: string | undefined,
  project: string,
): boolean => owner === project || hasRight(grants, "run", owner) || hasRight(grants, "files", owner);

export const grantText = ({ project, role }: Grant): string => (project === "" ? role : `${role}:${project}`);
export const grantsText = (grants: readonly Grant[]): string => grants.map(grantText).join(", ") || "none";

export function checkGrant({ project, role }: Grant): void {
  const wrong = (why: string): GodwitError => new GodwitError("invalid", why);
  if (!ROLES.has(role))
    throw wrong(
      `there is no role ${JSON.stringify(role.slice(0, 63))}; use admin, operator, viewer, or one of the rights ${RIGHTS.slice(1, -1).join(", ")}`,
    );
  if (project !== "" && !isName(project))
    throw wrong("a project's name has lower-case letters, digits and dashes");
  if (project !== "" && isOfCluster(role))
    throw wrong(`${role} cannot be limited to a project; use operator:${project}`);
}

/** Parses "operator" or "operator:shop". */
export function parseGrant(text: string): Grant {
  const [role = "", ...rest] = text.trim().toLowerCase().split(":");
  // Reject "role:", so that a script with an unset project variable does not grant the role cluster-wide.
  if (rest.join("") === "" && rest.length > 0)
    throw new GodwitError("invalid", `the project is missing after "${role}:"`);
  const grant = { role, project: rest.join(":") };
  checkGrant(grant);
  return grant;
}

/** The subject whose binding applies to all certificates that have no binding of their own. */
export const ANY_CERTIFICATE = "cert:*";

/**
 * Returns the form in which subjects are compared. An email address is one name whatever its case; other names, such as
 * a provider's ids, are not. Only ASCII is folded, because Unicode would turn the Kelvin sign into another person's "k".
 */
export const foldedSubject = (subject: string): string =>
  subject.startsWith("user:") && subject.includes("@")
    ? subject.replace(/[A-Z]/g, (letter) => letter.toLowerCase())
    : subject;

export function checkSubject(subject: string): void {
  const [, kind, name = ""] = /^(token|cert|user|group):([^\p{C}]{1,200})$/u.exec(subject) ?? [];
  if (kind === undefined)
    throw new GodwitError("invalid", "a subject is token:NAME, cert:NAME, user:NAME or group:NAME");
  if (kind === "token" && !isName(name))
    throw new GodwitError("invalid", "a token's name has 1 to 63 lower-case letters, digits and dashes");
}
