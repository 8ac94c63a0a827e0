import { mkdirSync, mkdtempSync, readdirSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect, onTestFinished, test, vi } from "vitest";

import { ContainerSpec, Image } from "../../../proto/gen/godwit/v1/spec.ts";
import type { AgentConfig } from "../../config.ts";
import type { ContainerRecord } from "../../model/record.ts";
import { forgetRecord, listContainers, readRecord, removeEmptyFolders, writeRecord } from "./record-store.ts";

const ID = "00000000000000aa";

test("a record that a power cut emptied or removed is read from its copy, until it is forgotten", async () => {
  const stateDir = mkdtempSync(join(tmpdir(), "gw-records-"));
  onTestFinished(() => rmSync(stateDir, { recursive: true }));
  const folder = join(stateDir, "containers", ID);
  mkdirSync(folder, { recursive: true });
  const config = { stateDir, dataDir: stateDir } as AgentConfig;
  const record: ContainerRecord = {
    containerId: ID,
    epoch: 1,
    spec: ContainerSpec.fromPartial({ name: "db" }),
    image: Image.fromPartial({}),
    address: "",
    mac: "",
    restartGeneration: 0,
    restarts: 0,
    status: { kind: "starting" },
  };
  writeRecord(config, record);
  writeRecord(config, { ...record, epoch: 2 });
  await vi.waitUntil(() => readdirSync(folder).includes("record.json.synced"), { timeout: 60_000 });
  truncateSync(join(folder, "record.json"), 0);
  expect(readRecord(config, ID)).toEqual({ ...record, epoch: 2 });
  rmSync(join(folder, "record.json"));
  expect(readRecord(config, ID)).toEqual({ ...record, epoch: 2 });
  await forgetRecord(config, ID);
  expect(readRecord(config, ID)).toBeUndefined();
  expect(readdirSync(folder)).toEqual([]);
});

test("the folders of a container are removed at the start only if none of them has anything", () => {
  const root = mkdtempSync(join(tmpdir(), "gw-records-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const config = { stateDir: `${root}/state`, dataDir: `${root}/data` } as AgentConfig;
  const [withFiles, withLog] = ["00000000000000bb", "00000000000000cc"];
  for (const id of [ID, withFiles, withLog])
    for (const folder of [
      `state/containers/${id}/bundle`,
      `state/containers/${id}/log`,
      `data/containers/${id}`,
    ])
      mkdirSync(`${root}/${folder}`, { recursive: true });
  mkdirSync(`${root}/data/containers/${withFiles}/upper`);
  writeFileSync(`${root}/state/containers/${withLog}/log/log`, "");
  removeEmptyFolders(config, { warn: () => expect.unreachable() });
  expect(listContainers(config)).toEqual([withFiles, withLog]);
  expect(readdirSync(`${root}/state/containers/${withFiles}`)).toEqual(["bundle", "log"]);
});
