import { execFileSync } from "node:child_process";
import * as fs from "node:fs";

import { expect, onTestFinished, test } from "vitest";

import { VolumeRole } from "../../../proto/gen/godwit/v1/volume.ts";
import { mountedVolume } from "../testing/local-volume.ts";
import { describeTree, randomChanger } from "../testing/random-files.ts";
import { IncomingImage } from "./incoming-image.ts";
import { OutgoingImage } from "./outgoing-image.ts";

const SEEDS = Array.from({ length: Number(process.env["GODWIT_FILE_RUNS"] ?? 1) }, (_, at) => at + 1);

async function beginMove() {
  const source = await mountedVolume({ fileSystem: "xfs" });
  const target = await mountedVolume({ fileSystem: "xfs", role: VolumeRole.ARRIVING, migrationId: "m" });
  execFileSync("sh", ["-ec", "mkdir busy; seq 2000 | xargs touch"], { cwd: source.files.live });
  // A host that names no features takes no image.
  expect(await OutgoingImage.open(source, Buffer.alloc(0))).toBeUndefined();
  const outgoing = await OutgoingImage.open(source, target.disk.xfsFeatures ?? Buffer.alloc(0));
  if (outgoing === undefined) throw new Error("this kernel does not let us watch a device");
  const incoming = await IncomingImage.open(target);
  onTestFinished(async () => {
    outgoing[Symbol.dispose]();
    await incoming[Symbol.asyncDispose]();
  });
  return { source, target, outgoing, incoming };
}

test.for(SEEDS)(
  "an image arrives with all that changed while it was sent (seed %i)",
  async (seed, { signal }) => {
    const { incoming, outgoing, source, target } = await beginMove();
    const change = randomChanger(`${source.files.live}/busy`, seed);
    async function* disturbed(): AsyncGenerator<Buffer> {
      let count = 0;
      for await (const piece of outgoing.pass(signal)) {
        for (let step = 0; count < 20 && step < 5; step += 1) change();
        if ((count += 1) % 4 === 0) await source.files.sync();
        yield* [piece.subarray(0, 5), piece.subarray(5)];
      }
    }
    await incoming.take(disturbed());
    const snapshot = await source.files.take("user", "mine");
    await source.disk.change(2 ** 30);
    await outgoing.settle();
    await incoming.take(disturbed());
    for (let step = 0; step < 30; step += 1) change();
    await incoming.take(outgoing.lastPass(signal));
    await incoming.makeLive(signal);
    expect(describeTree(target.files.live)).toEqual(describeTree(source.files.live));
    expect(describeTree(target.files.pathOf(snapshot))).toEqual(describeTree(source.files.pathOf(snapshot)));
    await incoming[Symbol.asyncDispose]();
    expect(fs.readdirSync(target.folder).toSorted()).toEqual(["disk", "notes.json"]);
  },
);

test("an image with a symbolic link among the agent's own entries replaces nothing", async ({ signal }) => {
  const { incoming, outgoing, source, target } = await beginMove();
  fs.symlinkSync("nowhere", `${source.disk.mountPoint}/drafts/link`);
  await incoming.take(outgoing.lastPass(signal));
  await expect(incoming.makeLive(signal)).rejects.toThrow("not that of a volume");
  expect(target.files.hasLive).toBe(false);
});
