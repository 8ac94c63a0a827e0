/** Tests that a disk keeps what was synced when its host runs full. */

import { closeSync, fsyncSync, openSync, readFileSync, rmSync, writeSync } from "node:fs";

import { pino } from "pino";
import { expect, test, vi } from "vitest";

import { roomIn } from "../../../shared/files/disk-room.ts";
import { mustRun } from "../../../shared/programs/command.ts";
import { hostDisk } from "../../../test/support/small-disk.ts";
import { unmountBelow } from "../../native/remove-tree.ts";
import { QuotaDisk } from "../quota-disk.ts";

const MIB = 2 ** 20;
const PIECE_BYTES = 500 * 1024;
const pieceOf = (number: number): Buffer => Buffer.alloc(PIECE_BYTES, 1 + (number % 250));

/** Returns how many pieces were synced before the first error. */
function fill(path: string): number {
  using opened = new DisposableStack();
  const file = opened.adopt(openSync(path, "w"), closeSync);
  for (let count = 0; ; count += 1)
    try {
      if (writeSync(file, pieceOf(count)) < PIECE_BYTES) return count;
      fsyncSync(file);
    } catch {
      return count;
    }
}

export function testFullHosts(): void {
  test.for([
    { host: "ext4", sectorBytes: 4096, inside: "xfs", allowsLargeSectors: true },
    { host: "ext4", sectorBytes: 4096, inside: "xfs", allowsLargeSectors: false },
    { host: "ext4", sectorBytes: 4096, inside: "btrfs", allowsLargeSectors: true },
    { host: "xfs", sectorBytes: 512, inside: "xfs", allowsLargeSectors: true },
    { host: "btrfs", sectorBytes: 512, inside: "xfs", allowsLargeSectors: true },
  ] as const)(
    "a full host loses nothing that was synced: $inside on $host with sectors of $sectorBytes, large ones allowed: $allowsLargeSectors",
    async ({ allowsLargeSectors, host, inside, sectorBytes }) => {
      const folder = await hostDisk(host, sectorBytes);
      const disk = new QuotaDisk(folder, pino({ enabled: false }), { allowsLargeSectors });
      await disk.prepare(500 * MIB, new AbortController().signal, inside);
      await mustRun("sync", ["-f", disk.mountPoint, folder]);
      await mustRun("fallocate", ["-l", String(roomIn(folder).freeBytes - 6 * MIB), `${folder}/hog`]);
      const count = fill(`${disk.mountPoint}/file`);
      expect(count).toBeGreaterThan(0);
      expect(count * PIECE_BYTES).toBeLessThan(100 * MIB);

      rmSync(`${folder}/hog`);
      await mustRun("sync", ["-f", folder]);
      // Any new mount namespace on the machine holds the failed file system for a moment.
      const stored = await vi.waitFor(
        async () => {
          await unmountBelow(`${folder}/disk`);
          await disk.mount();
          return readFileSync(`${disk.mountPoint}/file`);
        },
        { timeout: 20_000, interval: 500 },
      );
      const isDamaged = (at: number): boolean =>
        !pieceOf(at).equals(stored.subarray(at * PIECE_BYTES, (at + 1) * PIECE_BYTES));
      expect([...Array(count).keys()].filter(isDamaged)).toEqual([]);
    },
  );
}
