import { existsSync, mkdirSync, writeFileSync } from "node:fs";

import { expect, test } from "vitest";

import { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { CheckpointDescription, RecordKind } from "../../../proto/gen/godwit/v1/stream.ts";
import type { AgentConfig } from "../../config.ts";
import type { LazyPages } from "../../pager/lazy-pages.ts";
import { containerPaths } from "../../runtime/container/paths.ts";
import type { ContainerRuntime } from "../../runtime/runtime.ts";
import { temporaryFolder } from "../../runtime/layer/testing/tree.ts";
import { RecordWriter } from "../../stream/record-writer.ts";
import { readRecords } from "../../stream/records.ts";
import { senderInto } from "../../stream/testing/kept-sender.ts";
import { TreeCopy } from "../files/tree-copy.ts";
import { LAST_ROUND } from "../pages/page-run.ts";
import { receiveStream } from "./receive-stream.ts";

const signal = new AbortController().signal;
/** Stands for the container's own files among the names of dump files. */
const LAYER = "layer";

async function streamOf(folder: string, order: readonly string[]): Promise<Uint8Array[]> {
  const pieces: Uint8Array[] = [];
  const writer = new RecordWriter(senderInto(pieces));
  mkdirSync(`${folder}/upper`, { recursive: true });
  writeFileSync(`${folder}/upper/letter`, "dear all");
  const logger = { info: () => undefined };
  using tree = new TreeCopy({ name: "", folder: `${folder}/upper`, place: "" }, writer, { logger });
  for (const name of order) {
    if (name === LAYER) await tree.sendAll({ lookedAtMs: Date.now(), files: [], isComplete: true }, signal);
    else {
      writeFileSync(`${folder}/${name}`, `content of ${name}`);
      await writer.writeFiles(folder, [name]);
    }
  }
  await writer.write(RecordKind.ROUND_END, new Uint8Array(0), LAST_ROUND);
  const description = CheckpointDescription.create({ containerId: "c1" });
  await writer.write(RecordKind.DESCRIPTION, CheckpointDescription.encode(description).finish());
  await writer.end();
  return pieces;
}

/** Returns what the target found on its disk at each event. */
async function receive(order: readonly string[]): Promise<string[]> {
  await using folder = await temporaryFolder();
  const pieces = await streamOf(`${folder.path}/source`, order);
  const paths = containerPaths({ stateDir: folder.path, dataDir: folder.path } as AgentConfig, "c1");
  for (const made of [paths.upper, paths.images]) mkdirSync(made, { recursive: true });
  const seen: string[] = [];
  const { synced } = await receiveStream(
    {
      record: { spec: ContainerSpec.create() },
      runtime: { id: "c1", paths } as ContainerRuntime,
      lazyPages: {} as LazyPages,
      held: undefined,
      isPostcopy: false,
    },
    readRecords(ReadableStream.from(pieces)),
    signal,
    {
      filesComplete: () => seen.push(existsSync(`${paths.upper}/letter`) ? "all files" : "no files"),
    },
  );
  await synced;
  return seen;
}

test("the container's files are announced once, when the dump begins", async () => {
  expect(await receive([LAYER, "mm-1.img", "pstree.img"])).toEqual(["all files"]);
});

test("the container's files are refused after the dump, because they are being mounted by then", async () => {
  await expect(receive(["core-1.img", "pstree.img", LAYER])).rejects.toMatchObject({
    code: "corrupt",
    message: "the container's files arrived after its dump",
  });
});

test("a file of the dump cannot be replaced", async () => {
  await expect(receive([LAYER, "core-1.img", "pstree.img", "core-1.img"])).rejects.toMatchObject({
    code: "EEXIST",
  });
});
