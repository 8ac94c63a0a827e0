import { expect, test } from "vitest";

import { reasonIn } from "./reasons.ts";

test.each([
  ["Error (criu/pipes.c:1): The packetized mode is lacking", "a pipe in packet mode"],
  ["Error (criu/sk-unix.c:1): unix: 0x7 went wrong", "one of its sockets"],
  ["Error (criu/pie/restorer.c:1): 0x7 went wrong", "one of its processes"],
])("an operator does not read '%s', but the agent's log has it", (line, meaning) => {
  const { cause, words } = reasonIn(
    `(00.1) fine\n(00.2) ${line}\n(00.3) Error (criu/tty.c:1): a consequence\n`,
  );
  expect(words).toContain(meaning);
  expect(words).not.toMatch(/Error|\.c:|0x7/);
  expect(cause?.message).toBe(line);
  expect(String(cause?.cause)).toContain("a consequence");
});
