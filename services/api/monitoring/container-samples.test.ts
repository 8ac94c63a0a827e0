import { expect, test } from "vitest";

import { ContainerSamples } from "./container-samples.ts";

/** Each container uses as many thousandths of a core as the map says, and a thousand times as many bytes. */
function sampled(use: Map<string, number | undefined>) {
  const usageOf = (id: string): unknown =>
    use.get(id) && {
      load: { watchedMs: 1, recentCpuMillis: use.get(id) },
      observed: { memoryBytes: 1_000 * (use.get(id) ?? 0) },
    };
  const scheduler = { leads: true, containerIds: () => use.keys(), balancing: { usageOf } };
  return { scheduler, samples: new ContainerSamples(scheduler as never, () => 0) };
}

test("a container has the samples of the last hour in which it ran, and none of one that was removed", async () => {
  const use = new Map<string, number | undefined>([["old", 7]]);
  using samples = sampled(use).samples;
  await samples.sample(0);
  use.delete("old");
  await samples.sample(5_000);
  for (const [atMs, millis] of [
    [10_000, 1],
    [15_000, undefined],
    [20_000, 3],
  ] as const) {
    use.set("new", millis);
    await samples.sample(atMs);
  }
  expect(samples.history("new")).toEqual({
    atMs: [10_000, 20_000],
    cpuMillis: [1, 3],
    memoryBytes: [1_000, 3_000],
    everyMs: 5_000,
  });
  expect(samples.history("old").atMs).toEqual([]);
  await samples.sample(3_615_000);
  expect(samples.history("new").atMs).toEqual([20_000, 3_615_000]);
});

test("50,000 containers are sampled every 90 seconds, and a scheduler that no longer leads forgets them", async () => {
  const { samples, scheduler } = sampled(
    new Map(Array.from({ length: 50_000 }, (_, at) => [`c${at}`, 1 + at])),
  );
  using _ = samples;
  for (let atMs = 0; atMs <= 100_000; atMs += 5_000) await samples.sample(atMs);
  expect(samples.history("c49999")).toMatchObject({ atMs: [0, 90_000], cpuMillis: [50_000, 50_000] });
  scheduler.leads = false;
  await samples.sample(105_000);
  expect(samples.history("c49999").atMs).toEqual([]);
});
