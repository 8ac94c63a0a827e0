import { expect, test } from "vitest";

import { terminalFilter } from "./terminal-log.ts";

test.each([
  ["plain\r\n\tlines\n", "plain\r\n\tlines\n"],
  ["\u001b[1;31mred\n", "\u001b[1;31mred\n\u001b[0m"],
  ["\u001b]52;c;cm0gLXJm\u0007\u001b[2J\u009b2Aold\rnew", " ]52;c;cm0gLXJm  [2J 2Aold new"],
])("%j is shown as %j", (output, shown) => {
  expect(terminalFilter()(Buffer.from(output))).toBe(shown);
});

test("neither a character nor an escape sequence is put together wrongly from two pieces", () => {
  const bytes = Buffer.from("ü\u001b[2J\u009b");
  expect(
    [...bytes]
      .map((byte) => Uint8Array.of(byte))
      .map(terminalFilter())
      .join(""),
  ).toBe("ü [2J ");
});
