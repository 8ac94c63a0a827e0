import { readFileSync, writeFileSync } from "node:fs";

import { expect, test } from "vitest";

import { VolumeRole } from "../../proto/gen/godwit/v1/volume.ts";
import { mountedVolume } from "./testing/local-volume.ts";

test("a conversion lets a transfer finish its last change", async ({ signal }) => {
  const volume = await mountedVolume({ role: VolumeRole.HOME });
  writeFileSync(`${volume.files.live}/file`, "kept");
  const transfer = await volume.beginTransfer(signal, { lane: "replica" });
  transfer.signal.addEventListener("abort", () => void volume.change(() => transfer[Symbol.dispose]()));
  await volume.convert("xfs", signal);
  expect([volume.fileSystem, readFileSync(`${volume.files.live}/file`, "utf8")]).toEqual(["xfs", "kept"]);
});
