import { expect, test } from "vitest";

import { stateDifferences, USUAL } from "./facts.ts";

test.each([
  ["a field that nobody has thought of", "1", "2", true],
  ["status.SigPnd", "0100", "0101", false],
  ["status.SigPnd", "0101", "0100", true],
  ["stat.nice", "0", "5", true],
  ["flags", "10000000", "0", true],
  ["status.Pid", "7", "8", false],
  ["udp.ip.2", `64${USUAL}`, `128${USUAL}`, false],
  ["udp.ip.2", "9", `64${USUAL}`, true],
])("%s from %s to %s is a difference: %s", (field, before, after, differs) => {
  const found = stateDifferences(
    { "process 1": `${field}\t${before}\n` },
    { "process 1": `${field}\t${after}\n` },
  );
  expect(found).toEqual(differs ? [`process 1 has '${after}' instead of '${before}' as its ${field}`] : []);
});

test("a subject must be on both hosts, but a field need not", () => {
  expect(stateDifferences({ a: "old\t1\n", b: "" }, { a: "new\t1\n", c: "" })).toEqual([
    "c exists only on the target",
    "b is missing",
  ]);
});
