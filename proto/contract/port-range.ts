/** Shows a range of ports. The web UI uses it too, so it imports only types. Pure. */

import type { PublishedPort } from "../gen/godwit/v1/spec.ts";

/** Writes the port or the range of ports that begins with `first`, on either side of a published port. */
export const rangeText = (first: number, { hostPort, lastHostPort }: PublishedPort): string =>
  lastHostPort === undefined ? String(first) : `${first}-${first + lastHostPort - hostPort}`;
