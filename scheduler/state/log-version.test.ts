import { expect, test } from "vitest";

import { Image, Platform } from "../../proto/gen/godwit/v1/spec.ts";
import { sampleNode } from "../testing/sample.ts";
import { imageForAll, infoForAll, SINCE } from "./log-version.ts";

test("the log gets no platform while an earlier scheduler runs, and afterwards one for every node", () => {
  const platform = Platform.create({ xsaveBytes: 2440 });
  expect(infoForAll(sampleNode("n1", { platform }), SINCE.v0_2).platform).toBeUndefined();
  expect(infoForAll(sampleNode("n1", { platform }), SINCE.v0_3).platform).toEqual(platform);
  expect(infoForAll(sampleNode("n1"), SINCE.v0_3).platform).toEqual(Platform.create());
});

test("the log gets the id of a pulled image only when all schedulers keep it", () => {
  const image = Image.create({ pulledId: "id" });
  expect([0, SINCE.v0_3, SINCE.v0_4].map((version) => imageForAll(image, version).pulledId)).toEqual([
    undefined,
    undefined,
    "id",
  ]);
  const layered = Image.create({ pulledLayers: { digests: ["digest"] } });
  expect(imageForAll(layered, SINCE.v0_4).pulledLayers).toBeUndefined();
  expect(imageForAll(layered, SINCE.v0_5)).toEqual(layered);
});
