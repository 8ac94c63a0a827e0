/** A container's snapshot is an image with a name of this form, and a snapshot of each volume. Pure. */

export const snapshotImageName = (container: string, name: string): string => `snapshot/${container}:${name}`;

/** Returns undefined for an image that is no snapshot. */
export function snapshotOfImage(image: string): { container: string; name: string } | undefined {
  const [, container, name] = /^snapshot\/([a-z0-9-]+):([a-z0-9-]+)$/.exec(image) ?? [];
  return container === undefined || name === undefined ? undefined : { container, name };
}
