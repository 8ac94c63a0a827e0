import { expect, test } from "vitest";

import { type Column, jsonText, table } from "./output.ts";

test("columns line up, also with characters of double width", async () => {
  const columns: Column<string>[] = [
    { title: "NAME", cell: (name) => name },
    { title: "SIZE", cell: (name) => String(name.length), right: true },
    { title: "NOTE", cell: () => "" },
  ];
  expect(await table(["a", "日本語"], columns, false)).toBe(
    "NAME    SIZE  NOTE\na          1\n日本語     3\n",
  );
});

test.each(["plain", "\u001b[2J", "\u007f", "\u009b", "ü\u202e"])(
  "JSON keeps %j, without anything that a terminal would obey",
  (text) => {
    expect(JSON.parse(jsonText([text]))).toEqual([text]);
    expect(jsonText([text])).toMatch(/^[ -~ü]+$/);
  },
);
