import { expect, test } from "vitest";

import type { Mapping, Memory, Process } from "./criu-messages.ts";
import { familiesToSeparate } from "./inheritance.ts";

const PLAIN = { start: 4096, end: 8192, offset: 0, file: 0, access: 3, flags: 0x22, status: 0x201 };
const FILE = { file: 9, flags: 0x02, status: 0x41 };
const RING = { flags: 0x01, status: 0x2000 };

/** Each process has one mapping, and is the child of the one before. The first has pid 1. */
function separated(...line: (Partial<Mapping> & { program?: number })[]): number[][] {
  const layouts = line.map(({ program = 1, ...mapping }, at): [string, Memory[]] => [
    `${at + 1}`,
    [{ program, dumpable: 1, mappings: [{ ...PLAIN, ...mapping }] }],
  ]);
  const processes = line.map((_, at): Process => ({ pid: at + 1, parent: at, threads: [at + 1] }));
  return familiesToSeparate({ mm: new Map(layouts), pstree: new Map([["", processes]]) });
}

test.each([
  ["equal mappings", [{}, {}, {}], []],
  ["a child that has become executable", [{}, { access: 7 }], [[2]]],
  ["a child that has opened up a reservation", [{ access: 0 }, {}], [[2]]],
  ["a child that is not writable, which CRIU protects anew", [{}, { access: 5 }], []],
  ["a grandchild that would get its grandparent's access", [{}, { access: 5 }, { access: 7 }], [[3]]],
  ["another part of the same file", [FILE, { ...FILE, offset: 4096 }], [[2]]],
  ["another file", [FILE, { ...FILE, file: 8, offset: 4096 }], []],
  ["two rings of AIO", [RING, RING], [[2]]],
  ["memory that the kernel may drop", [{ flags: 0x28 }, {}], [[2]]],
  ["another size", [{}, { access: 7, end: 12_288 }], []],
  ["another program", [{}, { access: 7, program: 2 }], []],
  ["descendants that go on sharing", [{}, { access: 7 }, { access: 7 }, { program: 2 }], [[2, 3]]],
  ["a family within a family", [{}, { access: 7 }, {}], [[2], [3]]],
])("%s", (_, line, families) => {
  expect(separated(...line)).toEqual(families);
});
