import { existsSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { pino } from "pino";
import { afterAll, expect, test } from "vitest";

import type { StreamIdentity } from "../stream/identity.ts";
import { CheckpointStore } from "./store.ts";
import type { StreamHost } from "../stream/stream-host.ts";

const folder = mkdtempSync(join(tmpdir(), "gw-store-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** Opens a store that neither receives nor sends anything. */
const open = (): Promise<CheckpointStore> =>
  CheckpointStore.open({
    folder,
    node: "n1",
    identity: {} as StreamIdentity,
    streams: {} as StreamHost,
    logger: pino({ level: "silent" }),
    changed: () => undefined,
  });
const [taken, kept] = ["0000000000000001", "0000000000000002"];

test("a checkpoint that an earlier agent left unfinished counts as cut off while it is ordered", async () => {
  {
    await using store = await open();
    writeFileSync(store.spoolPath(taken), "half of it");
    expect(store.wasCutOff(taken)).toBe(false);
  }
  // Each of these agents may have ended before it could tell the leader about the checkpoint.
  for (const _agent of [1, 2]) {
    await using store = await open();
    expect(store.wasCutOff(taken)).toBe(true);
    expect(statSync(store.spoolPath(taken)).size).toBe(0);
  }
  {
    await using store = await open();
    store.forgetCutOff((id) => id === taken);
    expect(store.wasCutOff(taken)).toBe(true);
    store.forgetCutOff(() => false);
    expect(store.wasCutOff(taken)).toBe(false);
    expect(readdirSync(folder)).toEqual([]);
    // The same applies to a checkpoint that has been sent.
    writeFileSync(store.spoolPath(taken), "all of it");
    store.emptySpool(taken);
    expect(statSync(store.spoolPath(taken)).size).toBe(0);
  }
  await using store = await open();
  expect(store.wasCutOff(taken)).toBe(true);
  writeFileSync(store.spoolPath(taken), "");
  store.removeSpool(taken);
  store.removeSpool(taken);
  store.emptySpool(taken);
  expect(readdirSync(folder)).toEqual([]);
});

test("a checkpoint that is complete survives a restart of the agent until it is no longer wanted", async () => {
  writeFileSync(join(folder, `${kept}.checkpoint`), "sealed");
  writeFileSync(join(folder, `${kept}.part`), "half");
  await using store = await open();
  expect(readdirSync(folder)).toEqual([`${kept}.checkpoint`]);
  expect(store.path(kept)).toBe(join(folder, `${kept}.checkpoint`));
  expect(store.path(taken)).toBeUndefined();
  store.follow([]);
  expect(store.path(kept)).toBeUndefined();
  expect(existsSync(join(folder, `${kept}.checkpoint`))).toBe(false);
});
