import { readFileSync } from "node:fs";

import { expect, test } from "vitest";

import { edited } from "./edited-message.ts";
import { fieldsOf, FILES_MAGIC, imageEntries, imageOf, numberAt } from "./image-entries.ts";

const files = readFileSync(new URL("../../migration/admission/fixture/redis/files.img", import.meta.url));
const entries = [...imageEntries(files, FILES_MAGIC)];

/** Lists each number of each open file, with the fields that lead to it. */
const numbers = entries.flatMap((entry) =>
  [...fieldsOf(entry).bytes].flatMap(([outer, inner]) =>
    Array.from(fieldsOf(inner).numbers, ([field, value]) => ({ entry, path: [outer, field], value })),
  ),
);

test("a file is put together again from its messages", () => {
  expect(imageOf(FILES_MAGIC, entries)).toEqual(files);
});

test("a single number is read as a decoding of the whole message has it", () => {
  expect(numbers.length).toBeGreaterThan(50);
  for (const { entry, path } of numbers) expect(numberAt(entry, [path[0] ?? 0, 99])).toBeUndefined();
  // A repeated field has several values, of which `numberAt` reads the first and `fieldsOf` the last.
  const single = numbers.filter(
    ({ entry, path, value }) => edited(entry, path, value).length === entry.length,
  );
  expect(single.length).toBeGreaterThan(50);
  for (const { entry, path, value } of single) expect(numberAt(entry, path)).toBe(value);
});

test("an edit changes one number and no other", () => {
  for (const { entry, path } of numbers) {
    const [outer = 0, field = 0] = path;
    const inner = (message: Uint8Array) => fieldsOf(fieldsOf(message).bytes.get(outer) ?? new Uint8Array());
    const changed = edited(entry, path, 12_345);
    expect(fieldsOf(changed).numbers).toEqual(fieldsOf(entry).numbers);
    expect(inner(changed).numbers).toEqual(new Map(inner(entry).numbers).set(field, 12_345));
  }
});
