/** Rules for applications and their components, which the released messages call "parts". Pure. */

import type { PartChange } from "../gen/godwit/v1/api.ts";
import type { ApplicationPart } from "../gen/godwit/v1/application.ts";

/** Components are removed in this order, because the earlier kinds use the later ones. */
export const COMPONENT_KINDS = ["service", "job", "config", "secret", "network", "volume"] as const;

/** Default size of an application's volume. The volume's node reserves the whole size. */
export const APPLICATION_VOLUME_BYTES = 4 * 2 ** 30;

export const applicationKey = ({ name, project }: { name: string; project: string }): string =>
  `${name}.${project}`;

export const componentKey = ({ kind, name }: ApplicationPart): string => `${kind} ${name}`;

/** Returns the components that are not among the others. */
export function componentsWithout<T extends ApplicationPart>(
  components: readonly T[],
  others: readonly ApplicationPart[],
): T[] {
  const keys = new Set(others.map(componentKey));
  return components.filter((one) => !keys.has(componentKey(one)));
}

/** Whether the application is known to have this component for a mounted file or folder. */
export const isBind = (
  { binds }: { readonly binds?: { readonly parts: readonly ApplicationPart[] } | undefined },
  { kind, name }: ApplicationPart,
): boolean => binds?.parts.some((one) => one.kind === kind && one.name === name) === true;

export const isChange = ({ action, adopted, service }: PartChange): boolean =>
  action !== "none" || adopted || (service?.volumes.length ?? 0) > 0;
