import { execFileSync } from "node:child_process";
import { createReadStream, mkdirSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";

import { pino } from "pino";
import { expect, onTestFinished, test } from "vitest";

import { unmountAndRemove } from "../native/remove-tree.ts";
import { QuotaDisk } from "../disks/quota-disk.ts";
import { VolumeFiles } from "./volume-files.ts";
import { unpackTar } from "./volume-tar.ts";

const MIB = 2 ** 20;
const sh = (script: string, cwd: string): string =>
  execFileSync("bash", ["-ec", script], { cwd, timeout: 120_000 }).toString();
const DESCRIBE = "find . -type f -print0 | sort -z | xargs -0 cksum; find . -printf '%p %m %T@\\n' | sort";

/** Makes files with the script, and unpacks their tar into a volume of 64 MiB. Returns how many MiB they take. */
async function roundTrip(script: string, signal: AbortSignal): Promise<number> {
  const folder = mkdtempSync(`${tmpdir()}/godwit-volume-tar-`);
  onTestFinished(() => unmountAndRemove(folder));
  mkdirSync(`${folder}/source`);
  const random = "random() { head -c $1 /dev/urandom; }";
  sh(`${random}; ${script}; tar -cf ../tar --sparse --format=posix --sort=name .`, `${folder}/source`);
  const disk = new QuotaDisk(folder, pino({ level: "silent" }));
  await disk.prepare(64 * MIB, signal);
  const files = new VolumeFiles(disk.mountPoint, folder);
  await files.makeEmpty();
  await unpackTar(
    files,
    createReadStream(`${folder}/tar`, { highWaterMark: MIB / 2 }),
    signal,
    () => undefined,
  );
  expect(sh(DESCRIBE, files.live)).toBe(sh(DESCRIBE, `${folder}/source`));
  return (disk.usedBytes() ?? Infinity) / MIB;
}

test.for([
  [
    "copies with changes",
    `random 40000123 > 0
     for i in 1 2 3; do cp 0 $i; for at in 0 7 900 500$i; do random 9 | dd of=$i bs=4k seek=$at conv=notrunc status=none; done; done`,
    42,
  ],
  [
    "repetitions within a file",
    "random 9M > a; cat a a a a a a a a a > b; rm a; head -c 30M /dev/zero > c",
    13,
  ],
  [
    "copies of a folder",
    "mkdir 0; random 20M | split -b 70001 - 0/; truncate -s 9M 0/aa; ln 0/ab 0/link; for i in 1 2 $'\\xff'; do cp -a 0 $i; done",
    24,
  ],
] as const)(
  "%s fit into a volume that is smaller than their tar",
  { timeout: 120_000 },
  async ([, script, mostMib], { signal }) => {
    expect(await roundTrip(script, signal)).toBeLessThan(mostMib);
  },
);

test("files that differ and do not fit are refused", { timeout: 120_000 }, async ({ signal }) => {
  await expect(roundTrip("random 90M > a", signal)).rejects.toMatchObject({ code: "exhausted" });
});
