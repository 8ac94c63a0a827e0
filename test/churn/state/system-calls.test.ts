import { existsSync, globSync, readFileSync } from "node:fs";

import { expect, test } from "vitest";

import { EXCEPTIONS } from "../../../agent/migration/verify/state/exceptions.ts";
import { DENIED_CALLS } from "../../../agent/runtime/container/confinement.ts";
import { testIf } from "../../ci/test-if.ts";
import {
  ASKS,
  OF_OTHER_PROCESSORS,
  REFUSALS,
  ROWS,
  STATELESS,
  UNAVAILABLE,
  wordsOf,
} from "./system-calls.ts";

const CALLS = "/usr/include/x86_64-linux-gnu/asm/unistd_64.h";
const found = (files: string, pattern: RegExp): string[] =>
  globSync(files).flatMap((file) => readFileSync(file, "utf8").match(pattern) ?? []);

testIf(existsSync(CALLS), "the kernel's headers are missing")(
  "each system call and each option of prctl is in the table once",
  () => {
    const all = [
      ...found(CALLS, /(?<=__NR_)\w+/g),
      ...found("/usr/include/linux/prctl.h", /(?<=^#define\s+)PR_\w+/gm),
    ];
    const listed = [...ROWS.map(({ calls }) => calls), UNAVAILABLE, STATELESS, ...DENIED_CALLS].flatMap(
      wordsOf,
    );
    expect(all.length).toBeGreaterThan(400);
    expect(
      all.filter((call) => !listed.includes(call) && !ASKS.test(call) && !OF_OTHER_PROCESSORS.test(call)),
    ).toEqual([]);
    expect(listed.filter((call, at) => listed.indexOf(call) !== at)).toEqual([]);
  },
);

test("each row rests on a kind of state that is tested, or on an announced change", () => {
  const root = `${import.meta.dirname}/../../..`;
  const kinds = found(`${root}/{agent/c,test/churn}/holder/*.c`, /(?<=^KIND\()\w+/gm).map((kind) =>
    kind.replaceAll("_", "-"),
  );
  const tested = [...kinds, ...found(`${root}/test/churn/program/kinds.c`, /(?<=")[a-z-]+(?=")/g)];
  expect(ROWS.filter((row) => (row.kept ?? row.refused ?? row.changed) === undefined)).toEqual([]);
  expect(ROWS.flatMap(({ kept }) => wordsOf(kept)).filter((kind) => !tested.includes(kind))).toEqual([]);
  expect(new Set(REFUSALS.map(([kind]) => `refused-${kind}`))).toEqual(
    new Set(kinds.filter((kind) => kind.startsWith("refused-"))),
  );
  const unannounced = ROWS.flatMap(({ changed = [] }) => changed).filter(
    (one) => !EXCEPTIONS.some(({ words }) => words.includes(one)),
  );
  expect(unannounced).toEqual([]);
});
