/**
 * Fuzzes texts of the kernel about a container's processes. They contain names that the container has chosen.
 */

import { parseMapping } from "../../../agent/memory/mappings.ts";
import { parseMountinfo } from "../../../shared/linux/mountinfo.ts";
import { sharedMappingsIn } from "../../../agent/native/shared-mappings.ts";
import {
  anonymousBlocker,
  mappingBlocker,
  mountBlocker,
  protocolBlocker,
  tlsBlocker,
} from "../../../agent/migration/preflight/unsupported.ts";
import { parseWatches } from "../../../agent/criu/watches.ts";
import { Blocker } from "../../../proto/gen/godwit/v1/spec.ts";
import { holds, type Target } from "../target.ts";

/** Longest text, in characters, because a report contains the blockers of all containers. */
const LONGEST = 1_000;

export const target: Target = {
  check: (input) => {
    const text = input.toString("latin1");
    for (const name of sharedMappingsIn(text))
      holds(/^\w+-\w+$/.test(name), "a mapping is named by its range");
    for (const { file } of parseWatches(text))
      holds(/^\d+:\d+$/.test(file), "a file has a device and a number");
    const blockers = [
      tlsBlocker(text),
      ...parseMountinfo(text).map((mount) => mountBlocker(mount, new Set())),
      ...text.split("\n").flatMap((line) => {
        const mapping = parseMapping(line);
        const name = mapping?.name ?? line;
        return [
          anonymousBlocker("process 1", line),
          protocolBlocker("process 1", line),
          mappingBlocker("it", name),
        ];
      }),
    ];
    for (const found of blockers) {
      if (found === undefined) continue;
      holds(found.reason.length + found.kind.length < LONGEST, "what is said of an obstacle is short");
      Blocker.encode(found).finish();
    }
  },
  seeds: () =>
    [
      "55d0c1000000-55d0c1021000 rw-p 00000000 00:00 0                          [heap]\n7f0000000000-7f0000001000 rw-s 00000000 00:2f 1234 /var/lib/db\\012x\n",
      "inotify wd:1 ino:12af sdev:2f mask:80000fce ignored_mask:0 fhandle-bytes:8 fhandle-type:1 f_handle:af12\n",
      "36 35 98:0 / /mnt\\0402 rw,noatime master:1 - ext3 /dev/root rw,errors=continue\n",
      "  1: 0100007F:1F90 0100007F:9C42 01 00000000:00000000 00:00000000 00000000     0        0 0 1 0000000000000000\n",
      "TlsCurrTxSw                     1\nTlsCurrRxSw                     0\n",
      "anon_inode:[io_uring]\nMPTCPv6\n/dev/kvm\n/secretmem (deleted)\n[uprobes]\n",
    ].map((text) => Buffer.from(text, "latin1")),
};
