/** Moves a whole Debian server between hosts that have pure cgroup v2 and kernels of their own. */

import { onTestFinished, test } from "vitest";

import { expectServerMoves, MOVES } from "../programs/guest-server.ts";
import { importImages } from "../programs/program.ts";
import { VmCluster } from "./cluster.ts";
import { unpackOn } from "./unpacked-image.ts";

const PATIENCE_MS = 600_000;

test(`a Debian server moves ${MOVES} times between two kernels, and no client loses anything`, async () => {
  const cluster = await VmCluster.start([
    { name: "n1", kernel: "bookworm", memoryMegabytes: 3072 },
    { name: "n2", kernel: "trixie", memoryMegabytes: 3072 },
  ]);
  onTestFinished(() => cluster[Symbol.asyncDispose]());
  await importImages(cluster, "guest");
  await unpackOn(cluster.machines, "guest");
  await expectServerMoves(cluster, [], PATIENCE_MS).catch(async (cause: unknown) => {
    throw new Error(await cluster.journals(), { cause });
  });
}, 7_200_000);
