/** Changes the files of a mount in all ways that a program can, for tests. */

import * as fs from "node:fs";

import fc from "fast-check";
import koffi from "koffi";

import { makeNode, setAttribute } from "../../../native/files.ts";
import { syscall } from "../../../../shared/linux/system-call.ts";

const libc = koffi.load("libc.so.6");
const mmap = libc.func(
  "intptr_t mmap(intptr_t at, size_t length, int access, int flags, int file, int64_t offset)",
);
const munmap = libc.func("int munmap(intptr_t at, size_t length)");
const memset = libc.func("intptr_t memset(intptr_t at, int value, size_t length)");
const memchr = libc.func("intptr_t memchr(intptr_t at, int value, size_t length)");
const pwrite = libc.func("int64_t pwrite(int file, intptr_t from, size_t length, int64_t offset)");
const fallocate = libc.func("int fallocate(int file, int mode, int64_t offset, int64_t length)");
const posix_fadvise = libc.func("int posix_fadvise(int file, int64_t offset, int64_t length, int advice)");
const renameat2 = libc.func(
  "int renameat2(int a, const char *from, int b, const char *to, unsigned int flags)",
);

const PAGE = 4096;
export const LARGE_BYTES = 5 * 1024 * 1024;
const [SHARED, PRIVATE_ANONYMOUS, READ_WRITE, AT_FDCWD, EXCHANGE, DONT_NEED] = [1, 0x22, 3, -100, 2, 4];
const Allocate = { punch: 3, collapse: 8, zero: 0x10, insert: 0x20 } as const;
const Aio = { setUp: 206, destroy: 207, await: 208, submit: 209 } as const;
const alignedPage = Number(mmap(0, PAGE, READ_WRITE, PRIVATE_ANONYMOUS, -1, 0));

export interface Operation {
  readonly kind: keyof typeof OPERATIONS;
  readonly path: string;
  readonly other: string;
  /** Chooses a place in the file, and what is written there. */
  readonly number: number;
}

/** The descriptors and mappings of a program. */
export class Program implements Disposable {
  readonly descriptors: number[] = [];
  readonly mappings: { readonly at: number; readonly length: number; readonly descriptor: number }[] = [];
  readonly #root: string;

  constructor(root: string) {
    this.#root = root;
  }

  /** Operations that make no sense in the present state fail as they would in a program, and are ignored. */
  run({ kind, number, other, path }: Operation): void {
    try {
      OPERATIONS[kind]({
        path: `${this.#root}/${path}`,
        other: `${this.#root}/${other}`,
        number,
        program: this,
      });
    } catch (error) {
      if (!/^(E[A-Z]+|ERR_FS_EISDIR)$/.test((error as NodeJS.ErrnoException).code ?? "")) throw error;
    }
  }

  [Symbol.dispose](): void {
    for (const descriptor of this.descriptors.splice(0)) fs.closeSync(descriptor);
    for (const { at, descriptor, length } of this.mappings.splice(0)) {
      munmap(at, length);
      fs.closeSync(descriptor);
    }
  }
}

type Given = Omit<Operation, "kind"> & { readonly program: Program };

/** Opens a regular file without following a link out of the mount. */
function open(path: string, flags: number = fs.constants.O_RDWR): number {
  if (fs.lstatSync(path, { throwIfNoEntry: false })?.isFile() === false)
    throw Object.assign(new Error("no file"), { code: "EINVAL" });
  return fs.openSync(path, flags | fs.constants.O_NOFOLLOW);
}

function withFile(path: string, use: (descriptor: number) => unknown, flags?: number): void {
  const descriptor = open(path, flags);
  try {
    use(descriptor);
  } finally {
    fs.closeSync(descriptor);
  }
}

const placeIn = (descriptor: number, number: number): number =>
  (number * 7919) % (fs.fstatSync(descriptor).size + 1);
const pageIn = (descriptor: number, number: number): number =>
  Math.floor(placeIn(descriptor, number) / PAGE) * PAGE;
const write = (descriptor: number, number: number): unknown =>
  fs.writeSync(descriptor, `${number}`, placeIn(descriptor, number));
const create = (path: string, content: Buffer): void =>
  withFile(
    path,
    (file) => fs.writeSync(file, content),
    fs.constants.O_WRONLY | fs.constants.O_CREAT | fs.constants.O_TRUNC,
  );
const allocate =
  (mode: number) =>
  ({ number, path }: Given): void =>
    withFile(path, (file) => fallocate(file, mode, pageIn(file, number), PAGE * (1 + (number % 40))));

function map(descriptor: number): { at: number; length: number } {
  const length = Math.max(PAGE, fs.fstatSync(descriptor).size);
  return { at: Number(mmap(0, length, READ_WRITE, SHARED, descriptor, 0)), length };
}

/** Writes to one of a few pages, which is thus often dirty already. On a tmpfs, the read before it avoids a write fault. */
function poke({ at, length }: ReturnType<typeof map>, descriptor: number, number: number): void {
  const size = Math.min(length, fs.fstatSync(descriptor).size);
  if (size === 0) return;
  const place = at + Math.floor((size * (number % 3)) / 3);
  memchr(place, 0, 1);
  memset(place, number, 1);
}

function writeByAio(descriptor: number, number: number): void {
  const context = new BigUint64Array(new ArrayBuffer(8));
  syscall(Aio.setUp, "long", 1, "void *", context);
  const id = ["uint64_t", context[0]] as const;
  memset(alignedPage, number, PAGE);
  // This is a struct iocb for IOCB_CMD_PWRITE.
  const request = new BigUint64Array(new ArrayBuffer(128));
  request.set(
    [1n | (BigInt(descriptor) << 32n), ...[alignedPage, PAGE, pageIn(descriptor, number)].map(BigInt)],
    2,
  );
  const list = BigUint64Array.of(koffi.address(request));
  if (syscall(Aio.submit, ...id, "long", 1, "void *", list) === 1)
    syscall(Aio.await, ...id, "long", 1, "long", 1, "void *", Buffer.alloc(32), "void *", null);
  syscall(Aio.destroy, ...id);
}

const DIRECT = fs.constants.O_RDWR | fs.constants.O_DIRECT;

const OPERATIONS = {
  create: ({ number, path }) => create(path, Buffer.from(`${number}`)),
  createLarge: ({ number, path }) => create(path, Buffer.alloc(LARGE_BYTES + number, `${number}`)),
  write: ({ number, path }) => withFile(path, (file) => write(file, number)),
  writeDirectly: ({ number, path }) =>
    withFile(
      path,
      (file) => pwrite(file, memset(alignedPage, number, PAGE), PAGE, pageIn(file, number)),
      DIRECT,
    ),
  truncate: ({ number, path }) => withFile(path, (file) => fs.ftruncateSync(file, placeIn(file, number))),
  cutAndExtend: ({ number, path }) =>
    withFile(path, (file) => [pageIn(file, number), LARGE_BYTES].map((size) => fs.ftruncateSync(file, size))),
  punch: allocate(Allocate.punch),
  zero: allocate(Allocate.zero),
  collapse: allocate(Allocate.collapse),
  insert: allocate(Allocate.insert),
  evict: ({ path }) =>
    withFile(path, (file) => [fs.fdatasyncSync(file), posix_fadvise(file, 0, 0, DONT_NEED)]),
  open: ({ number, path, program }) =>
    program.descriptors.push(open(path, number % 3 === 0 ? DIRECT : undefined)),
  writeOpen: ({ number, program }) => program.descriptors.map((file) => write(file, number)),
  writeByAio: ({ number, program }) => program.descriptors.slice(-1).map((file) => writeByAio(file, number)),
  mapBriefly: ({ number, program }) => {
    for (const descriptor of program.descriptors) {
      const mapping = map(descriptor);
      poke(mapping, descriptor, number);
      munmap(mapping.at, mapping.length);
    }
  },
  map: ({ number, path, program }) => {
    const descriptor = open(path);
    const mapping = { ...map(descriptor), descriptor };
    program.mappings.push(mapping);
    poke(mapping, descriptor, number);
  },
  writeMapped: ({ number, program }) =>
    program.mappings.map((mapping) => poke(mapping, mapping.descriptor, number)),
  closeAll: ({ program }) => program[Symbol.dispose](),
  mkdir: ({ path }) => fs.mkdirSync(path),
  remove: ({ path }) => fs.rmSync(path, { recursive: true }),
  makeOpaque: ({ path }) => [fs.rmSync(path, { recursive: true }), fs.mkdirSync(path)],
  rename: ({ other, path }) => fs.renameSync(path, other),
  exchange: ({ other, path }) => renameat2(AT_FDCWD, path, AT_FDCWD, other, EXCHANGE),
  link: ({ other, path }) => fs.linkSync(path, other),
  symlink: ({ path }) => fs.symlinkSync("d", path),
  fifo: ({ path }) => makeNode(Buffer.from(path), fs.constants.S_IFIFO | 0o600),
  chmod: ({ number, path }) => fs.chmodSync(path, number % 0o1000),
  chown: ({ number, path }) => fs.lchownSync(path, number, number),
  touch: ({ number, path }) => fs.lutimesSync(path, number, number),
  attribute: ({ number, path }) => setAttribute(Buffer.from(path), "trusted.note", Buffer.from(`${number}`)),
} satisfies Record<string, (given: Given) => unknown>;

const anyPath = fc.constantFrom(
  "large",
  "large",
  "large",
  "a",
  "b",
  "d",
  "e",
  "d/a",
  "d/e",
  "d/e/a",
  "e/a",
  "e/e",
);

export const anyOperation: fc.Arbitrary<Operation> = fc.record({
  kind: fc.constantFrom(...(Object.keys(OPERATIONS) as Operation["kind"][])),
  path: anyPath,
  other: anyPath,
  number: fc.nat(9_999),
});
