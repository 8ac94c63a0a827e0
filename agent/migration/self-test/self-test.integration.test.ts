import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";

import { expect, test } from "vitest";

import { findProgram } from "../../../shared/programs/installed.ts";
import { CHANGES, type Correction, CORRECTIONS } from "../../criu/changes.ts";
import { CRIU_LIBRARY } from "../../criu/criu-session.ts";
import { ENTRIES } from "../../criu/plan.ts";
import { longTest } from "../../../test/ci/test-if.ts";
import { selfTest } from "./self-test.ts";

const without = (disabled: Correction): Promise<string | undefined> =>
  selfTest(findProgram("criu"), { disabled, only: disabled });

test("this host's CRIU passes the self-test", async () => {
  expect(await selfTest(findProgram("criu"))).toBeUndefined();
});

test("a restore without the gate is called off", async () => {
  expect(await without("gate")).toContain("have not taken effect");
});

// Some faults show only on a kernel with guard pages and seals, or only without CAP_SYS_RESOURCE.
longTest("the self-test fails without any one correction", async () => {
  for (const name of Object.keys(CORRECTIONS) as Correction[])
    expect.soft(await without(name), name).toBeDefined();
});

test("the table names exactly the functions that the library replaces", () => {
  const defined = execFileSync("nm", ["--dynamic", "--defined-only", "--just-symbols", CRIU_LIBRARY], {
    encoding: "utf8",
  });
  const named = Object.values(CHANGES).flatMap(({ intercepts }) => intercepts.match(/\w+/g) ?? []);
  expect(new Set(defined.match(/\w+/g))).toEqual(new Set(named));
});

test("the library and the agent know the same changes and entries of a plan", () => {
  const header = readFileSync(`${import.meta.dirname}/../../c/criu/plan.h`, "utf8");
  const changes = Object.entries(CHANGES).flatMap(([name, { during }]) => (during === undefined ? [] : name));
  expect(new Set(header.match(/(?<=X\([A-Z_]+, ")[\w-]+/g))).toEqual(new Set(changes));
  const snake = (field: string): string => field.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
  const entries = Object.entries(ENTRIES).map(
    ([kind, fields]) => `${kind}, ${fields.map(snake).join(", ") || "unused"}`,
  );
  expect(new Set(header.match(/(?<=\sX\()[a-z_, ]+/g))).toEqual(new Set(entries));
});
