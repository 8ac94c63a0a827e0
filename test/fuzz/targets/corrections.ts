/** Fuzzes the corrections of a dump's lists of open files and mounts, whose names and sockets a container has chosen. */

import { readFileSync } from "node:fs";

import { MOUNTS_MAGIC, withCgroupRoots } from "../../../agent/criu/dump-files/cgroup-mounts.ts";
import { withoutSizesOf } from "../../../agent/criu/dump-files/changing-sizes.ts";
import { FILES_MAGIC, imageEntries } from "../../../agent/criu/dump-files/image-entries.ts";
import { markPeerUsers } from "../../../agent/criu/dump-files/peer-users.ts";
import { openPinnedPrograms } from "../../../agent/criu/dump-files/pinned-programs.ts";
import { orderSocketPairs } from "../../../agent/criu/dump-files/socket-pairs.ts";
import { holds, readOrRefuse, type Target } from "../target.ts";

const CORRECTIONS: readonly (readonly [magic: number, (list: Uint8Array) => Uint8Array])[] = [
  [FILES_MAGIC, openPinnedPrograms],
  [FILES_MAGIC, (list) => withoutSizesOf(list, ["/dev/null"])],
  [FILES_MAGIC, (list) => orderSocketPairs(list, (id) => [id % 3, 2])],
  [FILES_MAGIC, (list) => markPeerUsers(list, "P 1 5 5 6 6\nP 2 6 6 5 5\n").files],
  [MOUNTS_MAGIC, withCgroupRoots],
];

export const target: Target = {
  check: (input) => {
    for (const [magic, correct] of CORRECTIONS) {
      const countIn = (list: Uint8Array): number => [...imageEntries(list, magic)].length;
      holds(
        countIn(readOrRefuse(() => correct(input)) ?? input) === countIn(input),
        "no entry is added or lost",
      );
    }
  },
  seeds: () =>
    ["files.img", "mountpoints-13.img"].map((name) =>
      readFileSync(new URL(`../../../agent/migration/admission/fixture/redis/${name}`, import.meta.url)),
    ),
};
