import fc from "fast-check";
import { expect, test } from "vitest";

import { externalMount } from "./external-mount.ts";

test("a mount is refused, or can be split in only one way", () => {
  const text = fc.string({ unit: fc.constantFrom("/", "a", "[", "]", ":"), maxLength: 5 });
  fc.assert(
    fc.property(text, text, (path, value) => {
      let words: string;
      try {
        words = externalMount(path, value);
      } catch {
        expect(/^[^\]]+$/.test(path) && /^[^\]]+$/.test(value)).toBe(false);
        return;
      }
      expect(path).not.toBe("");
      expect(words.slice("mnt[".length).split("]:")).toEqual([path, value]);
    }),
  );
});
