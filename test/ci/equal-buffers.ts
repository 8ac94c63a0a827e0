/** Lets `toEqual` compare buffers at once. By itself it takes ten seconds for a megabyte, byte by byte. */

import { expect } from "vitest";

expect.addEqualityTesters([
  (a: unknown, b: unknown) => (Buffer.isBuffer(a) && Buffer.isBuffer(b) ? a.equals(b) : undefined),
]);
