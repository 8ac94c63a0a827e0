/** Rules for applications that all parts share. Pure. */

import type { PartChange } from "../gen/godwit/v1/api.ts";
import type { ApplicationPart } from "../gen/godwit/v1/application.ts";

/** Parts are removed in this order, because the earlier kinds use the later ones. */
export const PART_KINDS = ["service", "job", "config", "secret", "network", "volume"] as const;

/** A new volume gets this size if its file gives none. Its node promises all of it. */
export const DEFAULT_VOLUME_BYTES = 4 * 2 ** 30;

export const applicationKey = ({ name, project }: { name: string; project: string }): string =>
  `${name}.${project}`;

export const partKey = ({ kind, name }: ApplicationPart): string => `${kind} ${name}`;

/** Returns the parts that are not among the others. */
export function partsWithout<T extends ApplicationPart>(
  parts: readonly T[],
  others: readonly ApplicationPart[],
): T[] {
  const keys = new Set(others.map(partKey));
  return parts.filter((part) => !keys.has(partKey(part)));
}

export const isChange = ({ action, adopted, service }: PartChange): boolean =>
  action !== "none" || adopted || (service?.volumes.length ?? 0) > 0;
