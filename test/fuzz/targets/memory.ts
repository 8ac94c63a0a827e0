/** Fuzzes the parts of a process's memory that the agent interprets: its vDSO, and the ids of files. */

import { functionsIn } from "../../../agent/criu/vdso.ts";
import { FILE_ID_BYTES, withInodeFirst } from "../../../agent/migration/inodes/held-files.ts";
import { idFinder } from "../../../agent/migration/inodes/small-programs.ts";
import { listAt } from "../../../agent/migration/inodes/sqlite.ts";
import { holds, type Target } from "../target.ts";

const FILES = ["device..inode-1.", "device..inode-2."].map((id, descriptor) => ({
  pid: 1,
  descriptor,
  id: Buffer.from(id),
}));
const BY_ID = new Map(FILES.map((file) => [file.id.toString("latin1"), file]));
const FIRST_MEMBER = 8;

function memoryWith(values: Readonly<Record<number, number | string>>): Buffer {
  const memory = Buffer.alloc(256);
  for (const [at, value] of Object.entries(values))
    if (typeof value === "number") memory.writeUInt32LE(value, Number(at));
    else memory.write(value, Number(at), "latin1");
  return memory;
}

export const target: Target = {
  check: (input) => {
    functionsIn(input.subarray(0, 16 * 1024));
    const read = (address: number, bytes: number): Buffer => input.subarray(address, address + bytes);
    const members = listAt({ read }, FIRST_MEMBER, BY_ID, FILES.length);
    holds(members.length <= FILES.length, "a list is no longer than that of the open files");
    for (const { address, file, inodeFirst } of [...members, ...idFinder(FILES)(input, 0)])
      holds(
        read(address, FILE_ID_BYTES).equals(inodeFirst ? withInodeFirst(file.id) : file.id),
        "only a file's id is overwritten",
      );
  },
  // These are an ELF file with one function, and SQLite's list with two members.
  seeds: () => [
    memoryWith({
      0: "\x7fELF\x02",
      40: 64,
      68: 11,
      88: 192,
      96: 24,
      104: 1,
      152: 224,
      160: 16,
      196: 2,
      224: "__vdso_time",
    }),
    memoryWith({ 8: "device..inode-1.", 56: 1, 72: 96, 96: "device..inode-2.", 144: 1, 168: FIRST_MEMBER }),
  ],
};
