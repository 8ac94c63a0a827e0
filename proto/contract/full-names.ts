/**
 * Containers, services, volumes and networks have a name that is unique in the cluster. It is either plain ("web"), or a
 * project's own ("web.shop"), which no other project can take. Pure.
 */

import { isName } from "./ids.ts";
import { DEFAULT_PROJECT } from "./rights.ts";

/** A full name must also fit into a host name. */
const MAX_LENGTH = 63;

export const shortName = (name: string): string => name.split(".", 1)[0] ?? "";
/** Returns undefined for a plain name. */
export const projectInName = (name: string): string | undefined => name.split(".", 2)[1];

export function isFullName(name: string): boolean {
  const labels = name.split(".", 3);
  return name.length <= MAX_LENGTH && labels.length <= 2 && labels.every(isName);
}

/** Says why something of the project cannot have this name; undefined means that it can. */
export function foreignName(kind: string, name: string, project: string): string | undefined {
  const named = projectInName(name);
  return named === undefined || named === (project || DEFAULT_PROJECT)
    ? undefined
    : `"${name}" is not a valid ${kind} name: only its project, ${project || DEFAULT_PROJECT}, may follow a dot`;
}

/** Makes "web-1.shop" of "web.shop" and "1". */
export const derivedName = (name: string, part: string | number): string =>
  `${shortName(name)}-${part}${name.slice(shortName(name).length)}`;
