import { expect, test, vi } from "vitest";

import { jsonText } from "../cli/output.ts";
import { oneLine, remark, say } from "./say.ts";

// Terminals obey these sequences: colours, a new title, C1 controls, a bell, an overwritten or reversed line.
const HOSTILE = "a\u001b[31mb\u001b]0;title\u0007c\u009b2Jd\re\u202ef";

test("control characters in a text do not reach the terminal", () => {
  for (const [stream, speak] of [
    [process.stdout, say],
    [process.stderr, remark],
  ] as const) {
    const written = vi.spyOn(stream, "write").mockReturnValue(true);
    try {
      speak(`${HOSTILE}\n\tsecond line, größer als 2 €, 日本`);
      expect(written.mock.calls).toEqual([
        ["a [31mb ]0;title c 2Jd e f\n\tsecond line, größer als 2 €, 日本\n"],
      ]);
    } finally {
      written.mockRestore();
    }
  }
});

test("control characters and line breaks in a table cell become spaces", () => {
  expect(oneLine(`${HOSTILE}\n\tsecond`)).toBe("a [31mb ]0;title c 2Jd e f second");
});

test("control characters in JSON are escaped, so that programs read the same text", () => {
  const written = jsonText({ text: `${HOSTILE}\u200f` });
  expect(written).toBe(String.raw`{"text":"a\u001b[31mb\u001b]0;title\u0007c\u009b2Jd\re\u202ef\u200f"}`);
  expect(JSON.parse(written)).toEqual({ text: `${HOSTILE}\u200f` });
});
