import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";

import { pino } from "pino";
import { expect, onTestFinished, test } from "vitest";

import { unmountAndRemove } from "../../native/remove-tree.ts";
import { QuotaDisk } from "../../disks/quota-disk.ts";
import { sendSnapshot, SENDS_HOLES } from "./send-stream.ts";
import { VolumeFiles } from "../volume-files.ts";

const MIB = 2 ** 20;
const FUNCTIONS = `put() { dd if=/dev/\${3:-urandom} of=$1 bs=64k seek=$(($2 * 16)) count=1 conv=notrunc,fsync status=none; }
  punch() { fallocate --punch-hole --offset $2M --length 64k $1; }`;
const sh = (script: string, cwd: string): string =>
  execFileSync("bash", ["-ec", `${FUNCTIONS}\n${script}`], { cwd, timeout: 120_000 }).toString();
/** Lists the content of each file, and the number of blocks that it takes. */
const DESCRIBE =
  "find . -type f -print0 | sort -z | xargs -0 cksum; find . -type f -printf '%p %b\\n' | sort";

/** Each change is made to a file of the given name, which has data only at 0 and at 8 of its 16 MiB. */
const CHANGES = {
  middle: "punch middle 8",
  start: "punch start 0",
  all: "punch all 0; punch all 8",
  beside: "punch beside 8; put beside 9",
  longer: "punch longer 8; truncate -s 24M longer",
  shorter: "truncate -s 1M shorter; truncate -s 12M shorter",
  zeros: "punch zeros 8; put zeros 4 zero",
  renamed: "punch renamed 8; mv renamed other",
  "folder/inner": "punch folder/inner 8; mv folder moved",
  "$'\\xff'": "punch $'\\xff' 8",
};

async function newVolume(signal: AbortSignal): Promise<VolumeFiles> {
  const folder = mkdtempSync(`${tmpdir()}/godwit-send-stream-`);
  onTestFinished(() => unmountAndRemove(folder));
  const disk = new QuotaDisk(folder, pino({ level: "silent" }));
  await disk.prepare(64 * MIB, signal);
  const files = new VolumeFiles(disk.mountPoint, folder);
  await files.recover();
  return files;
}

// Every kernel sends zeros for holes in the stream's first version, so this one can stand in for an earlier one.
test.for([...new Set([false, SENDS_HOLES])])(
  "punched holes arrive as holes, and written zeros as data (the kernel sends holes: %s)",
  async (kernelSendsHoles, { signal }) => {
    const [source, target] = [await newVolume(signal), await newVolume(signal)];
    await source.makeEmpty();
    mkdirSync(`${source.live}/folder`);
    let parent: string | undefined;
    for (const script of [
      `for f in ${Object.keys(CHANGES).join(" ")}; do truncate -s 16M $f; put $f 0; put $f 8; done`,
      Object.values(CHANGES).join("\n"),
    ]) {
      sh(script, source.live);
      const name = await source.take("replica");
      await using output = sendSnapshot(source.pathOf(name), parent, signal, kernelSendsHoles);
      const stream = await buffer(output);
      expect(stream.length).toBeLessThan(2 * MIB);
      await target.receive(name, Readable.from([stream]), signal);
      parent = source.pathOf(name);
      expect(sh(DESCRIBE, target.pathOf(name))).toBe(sh(DESCRIBE, parent));
    }
  },
);
