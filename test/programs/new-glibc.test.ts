/** Moves a threaded program whose glibc guards stacks with MADV_GUARD_INSTALL: `npm run test:long -- programs`. */

import { open } from "node:fs/promises";

import { afterAll, beforeAll, expect, test } from "vitest";

import { TestCluster, until } from "../e2e/cluster.ts";
import { loadOn, logOf, moveUnderLoad } from "./program.ts";
import { workload } from "./workload.ts";

const CONNECTIONS = 4;
const MOVES = 3;
const PAGE_BYTES = 4096;
/** This bit of an entry in /proc/PID/pagemap marks a guard page. */
const GUARD_BIT = 58n;

/** Prints whether the kernel installs a guard page and shows it in the pagemap, whatever glibc does. */
const KERNEL_PROBE = `
import ctypes, mmap, os
MADV_GUARD_INSTALL = 102
page = mmap.mmap(-1, mmap.PAGESIZE, mmap.MAP_PRIVATE)
address = ctypes.addressof(ctypes.c_char.from_buffer(page))
ctypes.CDLL(None).madvise(ctypes.c_void_p(address), mmap.PAGESIZE, MADV_GUARD_INSTALL)
entry = os.pread(os.open("/proc/self/pagemap", os.O_RDONLY), 8, address // mmap.PAGESIZE * 8)
print(int.from_bytes(entry, "little") >> ${GUARD_BIT} & 1)`;

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.start(3);
  await cluster.importImages("new-glibc");
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

test("a server that keeps starting and ending threads has its guard pages after each move", async ({
  skip,
}) => {
  await cluster.must(
    ...["run", "--node", "n1", "--memory", "256m", "-u", "nobody", "threads", "new-glibc", "--"],
    ...["python3", "-c", workload("threads.py")],
  );
  const probed = await cluster.must("exec", "threads", "--", "python3", "-c", KERNEL_PROBE);
  skip(probed === "0\n", "the kernel has no guard pages that show in the pagemap (Linux 6.15 and later)");

  const { id, address } = await cluster.container("threads");
  await using load = loadOn(cluster, "http", address, 8080, CONNECTIONS);
  const guards = await until("a thread for each connection", async () => {
    const printed = (await logOf(cluster, "threads")).match(/(?<=^guard )\d+$/gm) ?? [];
    return printed.length === CONNECTIONS && printed.map(Number);
  });
  const expectGuardsOn = async (node: string): Promise<void> => {
    const pids = cluster.processesOn(node, id);
    expect(pids).toHaveLength(1);
    await using pagemap = await open(`/proc/${pids[0]}/pagemap`);
    const isGuard = async (page: number): Promise<boolean> => {
      const { buffer } = await pagemap.read(Buffer.alloc(8), 0, 8, (page / PAGE_BYTES) * 8);
      return ((buffer.readBigUInt64LE() >> GUARD_BIT) & 1n) === 1n;
    };
    // The page above a guard page belongs to the stack.
    for (const guard of guards)
      expect([await isGuard(guard), await isGuard(guard + PAGE_BYTES)]).toEqual([true, false]);
  };

  await expectGuardsOn("n1");
  await moveUnderLoad(cluster, "threads", load, CONNECTIONS, {
    moves: MOVES,
    flags: ["--verify"],
    afterEach: async (move) => {
      expect(move).toMatchObject({ verified: true });
      await expectGuardsOn(move.to);
    },
  });
  expect(await logOf(cluster, "threads")).not.toContain("Traceback");
});
