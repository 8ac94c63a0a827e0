/**
 * Limits a handler to the projects of its caller. The caller is in an AsyncLocalStorage, so that the checks happen
 * where things are looked up, in the same moment. The API's own background work has no caller and no limits.
 *
 * An undefined project stands for the whole cluster.
 */

import { AsyncLocalStorage } from "node:async_hooks";

import { impliedProject } from "../../../proto/contract/full-names.ts";
import { GodwitError } from "../../../shared/error.ts";
import { lookUp, type LookUpOptions, type Named } from "../../../proto/contract/lookup.ts";
import {
  DEFAULT_PROJECT,
  EVERYTHING,
  grantsText,
  hasRight,
  projectsWith,
  type Right,
} from "../../../proto/contract/rights.ts";
import type { Caller } from "./callers.ts";

export interface Scope extends Pick<Caller, "expiresAtMs" | "grants" | "name"> {
  /** The right that the call needs. */
  readonly right: Right;
}

const UNLIMITED: Scope = { name: "root", grants: EVERYTHING, expiresAtMs: 0, right: "view" };
const present = new AsyncLocalStorage<Scope>();

export const withScope = <T>(scope: Scope, work: () => T): T => present.run(scope, work);
export const presentScope = (): Scope => present.getStore() ?? UNLIMITED;

export const may = (right: Right, project?: string): boolean =>
  hasRight(presentScope().grants, right, project);

/** Returns a test that says whether the caller may see a project. Use it for long lists. */
export function sight(): (project: string | undefined) => boolean {
  const projects = new Set(projectsWith(presentScope().grants, "view"));
  return projects.has("") ? () => true : (project) => project !== undefined && projects.has(project);
}

export const lacking = ({ grants, name }: Omit<Scope, "right">, right: Right, where: string): GodwitError =>
  new GodwitError("denied", `${name} lacks the right "${right}"${where}; its roles: ${grantsText(grants)}`);

/** Throws unless the caller has the right, by default the one that the call needs. */
export function demand(project: string | undefined, right = presentScope().right, purpose = ""): void {
  if (may(right, project)) return;
  const where = project === undefined ? "for the whole cluster" : `in the project ${project.slice(0, 63)}`;
  throw lacking(presentScope(), right, ` ${where}${purpose && `, which ${purpose} needs`}`);
}

/**
 * Returns the project in which something is to be made. A caller who has only one need not name it.
 * @param name the thing's name, which may choose among the caller's projects
 */
export function projectFor(given: string, right = presentScope().right, name = ""): string {
  const project = given || impliedProject(projectsWith(presentScope().grants, right), name);
  demand(project || DEFAULT_PROJECT, right);
  return project;
}

/** Lists the projects in which the caller has roles of their own. Only there does "web" stand for "web.shop". */
export const ownProjects = (): string[] => projectsWith(presentScope().grants, "view").filter(Boolean);

/** Returns the name in `own` that exists, or `given` if none does. Throws if several exist. */
export function ownAmong(given: string, own: readonly string[], exists: (name: string) => boolean): string {
  const [first = given, ...others] = own.filter(exists);
  if (others.length === 0) return first;
  throw new GodwitError(
    "invalid",
    `'${given}' could be ${[first, ...others].join(" or ")}; use the full name`,
  );
}

export const ownName = (given: string, exists: (name: string) => boolean): string =>
  ownAmong(
    given,
    ownProjects().map((project) => `${given}.${project}`),
    exists,
  );

/** Like `lookUp`, but things of other projects do not exist, and the caller needs the call's right to the one found. */
export function lookUpOwn<T extends Named & { readonly project: string | undefined }>(
  items: readonly T[],
  wanted: string,
  ...query: [kind: string, hint: string, options?: LookUpOptions | undefined]
): T {
  const sees = sight();
  const found = lookUp(
    items.filter(({ project }) => sees(project)),
    ownName(wanted, (own) => items.some(({ name }) => name === own)),
    ...query,
  );
  demand(found.project);
  return found;
}
