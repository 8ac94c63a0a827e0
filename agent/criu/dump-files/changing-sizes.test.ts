import { expect, test } from "vitest";

import { withoutSizesOf } from "./changing-sizes.ts";
import { edited } from "./edited-message.ts";
import { FILES_MAGIC, FileType, imageOf } from "./image-entries.ts";

function openFile(name: string, ...size: number[]): Uint8Array {
  const named = edited(edited(new Uint8Array(0), [1], FileType.regular), [3, 6], name);
  return edited(named, [3, 8], size);
}

test("only the named files lose their sizes", () => {
  const others = [openFile("/backup/proc/stat", 7), openFile("/etc/passwd", 9)];
  const files = imageOf(FILES_MAGIC, [openFile("/proc/stat", 1253), ...others]);
  expect(withoutSizesOf(files, ["/proc/stat"])).toEqual(
    imageOf(FILES_MAGIC, [openFile("/proc/stat"), ...others]),
  );
  expect(withoutSizesOf(files, ["/proc/meminfo"])).toBe(files);
});
