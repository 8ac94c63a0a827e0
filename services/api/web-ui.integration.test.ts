/** Tests the life of the thread that serves the web UI. */

import { once } from "node:events";
import type { Worker } from "node:worker_threads";

import { pino } from "pino";
import { expect, test } from "vitest";

import { freePort } from "../../test/support/free-port.ts";
import { startWebUi } from "./web-ui.ts";

const start = (port: number) =>
  startWebUi(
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

test("a thread that has died is started again", async () => {
  const started = once(process, "worker") as Promise<[Worker]>;
  await using page = await start(await freePort());
  await (await started)[0].terminate();
  const status = () => fetch(`http://${page.address}/`).then((answer) => answer.status, String);
  expect(await status()).not.toBe(200);
  await expect.poll(status, { timeout: 20_000 }).toBe(200);
});
