/**
 * Containers, services, volumes and networks have names that are unique in the cluster. A name is either plain ("web")
 * or qualified with a project ("web.shop"), in which case no other project can take it. Pure.
 */

import { isName } from "./ids.ts";
import { DEFAULT_PROJECT } from "./rights.ts";

/** A full name must also fit into a host name. */
const MAX_LENGTH = 63;

export const shortName = (name: string): string => name.split(".", 1)[0] ?? "";
/** Returns undefined for a plain name. */
export const projectInName = (name: string): string | undefined => name.split(".", 2)[1];

/**
 * Returns the project for a new resource whose request names none; "" means the default project.
 * @param own The projects in which the caller may create the resource.
 */
export const impliedProject = (own: readonly string[], name: string): string =>
  own.find((one) => one === projectInName(name)) || (own.length === 1 ? (own[0] ?? "") : "");

export function isFullName(name: string): boolean {
  const labels = name.split(".", 3);
  return name.length <= MAX_LENGTH && labels.length <= 2 && labels.every(isName);
}

/** Returns why the project cannot use this name, or undefined if it can. */
export function foreignName(kind: string, name: string, project: string): string | undefined {
  const named = projectInName(name);
  return named === undefined || named === (project || DEFAULT_PROJECT)
    ? undefined
    : `"${name}" is not a valid ${kind} name: only its project, ${project || DEFAULT_PROJECT}, may follow a dot`;
}

/** For example, derivedName("web.shop", 1) is "web-1.shop". */
export const derivedName = (name: string, part: string | number): string =>
  `${shortName(name)}-${part}${name.slice(shortName(name).length)}`;
