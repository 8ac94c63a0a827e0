/** Tests the life of the thread that serves the page. */

import { pino } from "pino";
import { expect, test } from "vitest";

import { startPage } from "./page.ts";

const start = (port: number) =>
  startPage(
    { webListen: { kind: "tcp", host: "127.0.0.1", port } },
    ["unix:/nowhere/api.sock"],
    pino({ level: "silent" }),
  );

test("a port that is taken is refused by name, and is free once the page has stopped", async () => {
  await using first = await start(0);
  const port = Number(first.address.split(":")[1]);
  await expect(start(port)).rejects.toThrow(`cannot listen on ${first.address}`);
  await first[Symbol.asyncDispose]();
  await using second = await start(port);
  const answer = await fetch(`http://${second.address}/`);
  expect([answer.status, await answer.text()]).toEqual([200, expect.stringContaining("<title>")]);
});
