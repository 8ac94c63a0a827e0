/** Fuzzes a name that a container has chosen, within the kernel's texts. It must change nothing else that is read there. */

import { reasonIn } from "../../../agent/criu/reasons.ts";
import { parseMapping } from "../../../agent/memory/mappings.ts";
import { vdsoIn } from "../../../agent/memory/tracking/inject.ts";
import { regionsIn } from "../../../agent/migration/verify/regions.ts";
import { pairsIn } from "../../../agent/migration/verify/state/facts.ts";
import { sharedMappingsIn } from "../../../agent/native/shared-mappings.ts";
import { parseMountinfo } from "../../../shared/linux/mountinfo.ts";
import { escapeReturns, fieldsOfStat } from "../../../shared/linux/proc.ts";
import { holds, sameText, type Target } from "../target.ts";

const escaped = (name: string, special: RegExp): string =>
  escapeReturns(name.replaceAll(special, (one) => `\\${one.charCodeAt(0).toString(8).padStart(3, "0")}`));

function readAround(name: string): unknown {
  const line = `1000-2000 rw-p 00000000 08:01 7   /x${escaped(name, /\n/g)}`;
  const maps = `${line}\n3000-4000 r-xp 00000000 00:00 0   [vdso]\n`;
  return [
    fieldsOfStat(`7 (${name}) S 1 7`),
    [...pairsIn(`Name:\t${escaped(name, /[\n\\]/g)}\nNSpid:\t7\t1\n`)].slice(1),
    [parseMapping(line), ...regionsIn(`${line}\nAnonymous: 0 kB\nVmFlags: rd wr \n`)].map((one) => ({
      ...one,
      name: "",
    })),
    vdsoIn(maps),
    sharedMappingsIn(maps),
  ];
}

export const target: Target = {
  check: (input) => {
    const name = input.toString("latin1", 0, 4096);
    sameText(readAround(name), readAround("plain"), "a name changes nothing else");
    const mounts = parseMountinfo(`2 1 0:9 / /${escaped(name, /[ \t\n\\]/g)} rw - tmpfs none rw\n`);
    sameText(
      mounts.map(({ fileSystem, mountPoint }) => [fileSystem, mountPoint]),
      [["tmpfs", `/${name}`]],
      "a mount keeps its path",
    );
    holds(reasonIn(`Error (criu/files.c:1): ${name}`).words.length < 200, "CRIU's reason is short");
  },
  seeds: () =>
    ["a) Z (b", "\rNSpid:\t1", "\r5000-6000 r-xp 0 0 0 [vdso]", "\rVmFlags: dp \n", " - proc \\040"].map(
      (name) => Buffer.from(name),
    ),
};
