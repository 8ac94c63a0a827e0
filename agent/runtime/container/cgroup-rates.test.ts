import { expect, test } from "vitest";

import { ioSettings, ioWeightSetting, weightSetting } from "./cgroup-rates.ts";

test.each([
  [false, ["8:0 0", "8:0 1048576", "8:0 50", "8:0 0", "512"]],
  [true, ["8:0 rbps=max", "8:0 wbps=1048576", "8:0 riops=50", "8:0 wiops=max", "50"]],
])("rates that are not set are lifted (cgroup v2: %s)", (isV2, values) => {
  const rates = ioSettings({ ioWriteRate: 2 ** 20, readIops: 50 }, "8:0", isV2);
  expect([...rates, weightSetting(50, isV2)].map(({ value }) => value)).toEqual(values);
});

test.each([
  ["bfq", false, "blkio.bfq.weight"],
  ["bfq", true, "io.bfq.weight"],
  ["io.cost", true, "io.weight"],
] as const)("an I/O weight goes to the file of %s (cgroup v2: %s)", (sharing, isV2, file) => {
  expect(ioWeightSetting(50, sharing, isV2)).toMatchObject({ file, value: "50" });
  expect(ioWeightSetting(undefined, sharing, isV2).value).toBe("100");
});
