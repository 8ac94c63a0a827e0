import { execFileSync } from "node:child_process";
import { cpSync, globSync, mkdtempDisposableSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { resolve } from "node:path";

import { expect, test } from "vitest";

import { addBundle } from "../../deploy/package/contents.ts";
import { BUNDLE_NOTE, bundleFor, modifiedMs } from "./bundled.ts";
import { CONTAINER_VERBS } from "./container-verbs.ts";
import { programOf } from "./parse.ts";
import { makeProgram } from "./program.ts";

const { commands } = makeProgram();
const helpOf = (verb: string): string | undefined =>
  commands.find((one) => one.name() === verb)?.helpInformation();

test("the verbs for containers are the same without the others", () => {
  for (const verb of programOf(CONTAINER_VERBS).commands)
    expect(verb.helpInformation()).toBe(helpOf(verb.name()));
});

test("a bundle runs without its sources, also from compiled code, and is not used once one has changed", () => {
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-bundle-`);
  const top = folder.path;
  addBundle(top);
  for (const name of ["main.ts", "bundled.ts", "../../shared/programs/node-arguments.ts"])
    cpSync(`${import.meta.dirname}/${name}`, resolve(top, "services/cli", name));
  writeFileSync(`${top}/VERSION`, "1");
  const options = { env: { NODE_COMPILE_CACHE: `${top}/cache` }, encoding: "utf8", timeout: 60_000 } as const;
  for (const cached of [0, 1]) {
    expect(globSync(`${top}/cache/*/godwit-help`)).toHaveLength(cached);
    expect(execFileSync(process.execPath, [`${top}/services/cli/main.ts`, "ps", "-h"], options)).toBe(
      helpOf("ps"),
    );
  }
  expect(bundleFor("init", top)).toBeUndefined();

  const note = { ...bundleFor("run", top), sources: { VERSION: modifiedMs(`${top}/VERSION`) } };
  writeFileSync(`${top}/${BUNDLE_NOTE}`, JSON.stringify(note));
  expect(bundleFor("run", top)).toEqual(note);
  utimesSync(`${top}/VERSION`, 1, 1);
  expect(bundleFor("run", top)).toBeUndefined();
});
