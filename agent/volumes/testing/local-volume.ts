/** Makes a mounted volume of 200 MiB without a container, which is deleted when the test ends. */

import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";

import { pino } from "pino";
import { onTestFinished } from "vitest";

import { VolumeOrder, VolumeRole } from "../../../proto/gen/godwit/v1/volume.ts";
import { unmountAndRemove } from "../../native/remove-tree.ts";
import { LocalVolume } from "../local-volume.ts";

export async function mountedVolume(given: Partial<VolumeOrder>, parent = tmpdir()): Promise<LocalVolume> {
  const folder = mkdtempSync(`${parent}/godwit-volume-`);
  const order = { id: "v", name: "data", sizeBytes: 200 * 2 ** 20, role: VolumeRole.HOME, mayMake: true };
  const volume = new LocalVolume(folder, VolumeOrder.fromPartial({ ...order, ...given }), {
    node: "n1",
    logger: pino({ level: "silent" }),
    byId: () => undefined,
    giveBack: () => Promise.resolve(),
    whileStill: (_name, work) => work(),
  });
  onTestFinished(async () => {
    volume.room.stop();
    volume.files.close();
    await unmountAndRemove(folder);
  });
  await volume.change(() => undefined);
  return volume;
}
