import { expect, test } from "vitest";
import { parseVolume, volumeText } from "./volumes.ts";

test.each([
  ["data:/var/lib/db", { name: "data", folder: "", path: "/var/lib/db", readOnly: false }],
  ["data:/db:ro,size=10g,copies=2", { readOnly: true, sizeBytes: 10 * 2 ** 30, copies: 2 }],
  ["data:/db:ro,shared,size=1g", { readOnly: true, shared: true }],
  ["nas:/srv/db:/data:ro", { name: "nas", folder: "/srv/db", path: "/data", readOnly: true }],
])("%s is read, and written the same", (text, mount) => {
  expect(parseVolume(text)).toMatchObject(mount);
  expect(volumeText(parseVolume(text))).toBe(text);
});

test.each([
  ["/srv/db:/data", "agent.json"],
  ["data", "NAME:/PATH"],
  ["data:db", "NAME:/PATH"],
  ["data:/db:Z", "its options are"],
])("%s is refused", (text, advice) => expect(() => parseVolume(text)).toThrow(advice));
