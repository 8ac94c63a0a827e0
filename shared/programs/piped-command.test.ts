import { text } from "node:stream/consumers";

import { expect, test } from "vitest";

import { standbyForOutput } from "./piped-command.ts";

test("a standby gets its arguments unchanged, and runs once", async ({ signal }) => {
  using standby = standbyForOutput("printf");
  await using output = standby.take()?.(["%s|", "a b", "'c\n"], signal);
  expect(output && (await text(output))).toBe("a b|'c\n|");
  expect(standby.take()).toBeUndefined();
});

test("a standby fails with the words of its program", async ({ signal }) => {
  using standby = standbyForOutput("cat");
  await using output = standby.take()?.(["/no/such/file"], signal);
  await expect(output && text(output)).rejects.toThrow(/^cat: .*No such file/);
});

test("an abort ends the program of a standby, although that writes nothing", async () => {
  using standby = standbyForOutput("sleep");
  await using output = standby.take()?.(["600"], AbortSignal.timeout(100));
  await expect(output && text(output)).rejects.toThrow("sleep: it was killed");
});
