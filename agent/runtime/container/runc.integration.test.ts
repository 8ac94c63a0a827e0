import { closeSync, openSync } from "node:fs";

import { expect, onTestFinished, test } from "vitest";

import { findProgram } from "../../../shared/programs/installed.ts";
import { smallDisk } from "../../../test/support/small-disk.ts";
import { Runc } from "./runc.ts";

const { signal } = new AbortController();

/** Gives runc a disk of 40 MiB. Every `create` fails there, because the bundle is empty. */
async function smallHost(): Promise<{
  create: (launcher?: readonly string[]) => Promise<number>;
  sh: (script: string) => Promise<unknown>;
}> {
  const { folder: root, sh } = await smallDisk();
  const output = openSync("/dev/null", "w");
  onTestFinished(() => closeSync(output));
  const runc = new Runc(findProgram("runc"), root);
  return {
    create: (launcher) => runc.create("one", root, [output, output], signal, launcher),
    sh,
  };
}

test("a runc that fails without a word does not get the reason of an earlier one", async () => {
  const { create } = await smallHost();
  await expect(create()).rejects.toThrow("config.json not found");
  await expect(create(["false"])).rejects.toThrow("runc create: no reason given");
});

test.for([
  ["none", 0],
  ["only the start", 4_090],
] as const)("a full disk is named if runc's log takes %s of its reason", async ([, loggedBytes]) => {
  const { create, sh } = await smallHost();
  await sh(`yes | head -c ${loggedBytes} >runc.log; ! cat /dev/zero >large`);
  await expect(create()).rejects.toThrow("runc create: the host's disk is full");
});

test("runc's own reason counts on a disk that is nearly full", async () => {
  const { create, sh } = await smallHost();
  await sh("head -c 39M /dev/zero >large");
  await expect(create()).rejects.toThrow("config.json not found");
});
