/** Changes a tree of files at random, and describes one completely. */

import * as fs from "node:fs";
import { crc32 } from "node:zlib";

import koffi from "koffi";

import {
  deviceNumber,
  getAttribute,
  listAttributes,
  makeNode,
  punchHole,
  removeAttribute,
  setAttribute,
} from "../../native/files.ts";

const renameat2 = koffi.load("libc.so.6").func("int renameat2(int, const char *, int, const char *, int)");
const RENAME_EXCHANGE = 2;

/** With so few names, changes often hit files that earlier changes have made. */
const NAMES = ["a", "b", "c", "d", "with space", "\xff\n"];
const SIZES = [0, 1, 100, 4095, 4096, 4097, 8192, 50_000, 131_072, 300_000];
/** The ACL gives uid 7 all rights. The capability allows binding to low ports. */
const ACL = Buffer.from(
  "0200000001000700ffffffff020007000700000004000500ffffffff10000700ffffffff20000000ffffffff",
  "hex",
);
const CAPABILITY = Buffer.from("0100000200040000000000000000000000000000", "hex");
const ATTRIBUTES = [
  ["user.one", Buffer.from("1")],
  ["user.one", Buffer.alloc(0)],
  ["trusted.two", Buffer.alloc(900, 2)],
  ["system.posix_acl_access", ACL],
  ["system.posix_acl_default", ACL],
  ["security.capability", CAPABILITY],
] as const;
/** A change that does not fit what is there fails with one of these, and is left out. */
const MISFITS = new Set(
  "ENOENT ENOTDIR EISDIR EEXIST ENOTEMPTY EINVAL EPERM EACCES ELOOP ENXIO ENOTSUP EOPNOTSUPP ENODATA ESPIPE".split(
    " ",
  ),
);

/** Returns a function that makes one change. The same seed gives the same changes. */
export function randomChanger(top: string, seed: number, { hardLinks = true } = {}): () => void {
  let count = 0;
  const below = (end: number): number => crc32(`${seed}.${(count += 1)}`, crc32(String(count))) % end;
  const oneOf = <T>(list: readonly T[]): T => list[below(list.length)] as T;
  const anyPath = (): Buffer =>
    Buffer.from([top, ...Array.from({ length: 1 + below(3) }, () => oneOf(NAMES))].join("/"), "latin1");
  const existing = (isWanted: (found: fs.BigIntStats) => boolean = () => true): Buffer =>
    oneOf([...entriesOf(Buffer.from(top))].filter(([, found]) => isWanted(found)))?.[0] ?? anyPath();
  const place = (): Buffer =>
    Buffer.concat([existing((found) => found.isDirectory()), Buffer.from(`/${oneOf(NAMES)}`, "latin1")]);
  const inner = (): Buffer => (below(2) === 0 ? place() : anyPath());
  const regular = (): Buffer => existing((found) => found.isFile());
  const opened = (path: Buffer, work: (file: number) => unknown): void => {
    const { O_CREAT, O_NOFOLLOW, O_NONBLOCK, O_WRONLY } = fs.constants;
    using files = new DisposableStack();
    work(files.adopt(fs.openSync(path, O_WRONLY | O_CREAT | O_NOFOLLOW | O_NONBLOCK), fs.closeSync));
  };
  const write = (file: number): number =>
    fs.writeSync(file, Buffer.alloc(oneOf(SIZES), `${count} `), 0, undefined, oneOf(SIZES));
  const changes: (() => unknown)[] = [
    () => opened(place(), write),
    () => opened(place(), write),
    () => opened(regular(), write),
    () => opened(regular(), (file) => fs.ftruncateSync(file, oneOf(SIZES))),
    () => opened(regular(), (file) => punchHole(file, oneOf(SIZES), 1 + oneOf(SIZES))),
    () => {
      // Only the ctime shows this change.
      const path = regular();
      fs.utimesSync(path, 1, 1);
      opened(path, (file) => fs.writeSync(file, String(count % 10), 0));
      fs.utimesSync(path, 1, 1);
    },
    () => {
      const [from, to] = [regular(), place()];
      fs.copyFileSync(from, to, fs.constants.COPYFILE_FICLONE_FORCE | fs.constants.COPYFILE_EXCL);
    },
    () => fs.mkdirSync(place()),
    () => fs.mkdirSync(place()),
    () => fs.renameSync(inner(), place()),
    () => fs.renameSync(regular(), place()),
    () => {
      // Within one folder, this changes neither of the two inodes. It fails if one is missing.
      using files = new DisposableStack();
      const folder = files.adopt(
        fs.openSync(
          existing((found) => found.isDirectory()),
          "r",
        ),
        fs.closeSync,
      );
      renameat2(folder, oneOf(NAMES), folder, oneOf(NAMES), RENAME_EXCHANGE);
    },
    () => hardLinks && fs.linkSync(existing(), place()),
    () => hardLinks && fs.linkSync(regular(), place()),
    () => fs.symlinkSync(oneOf(["nowhere", "../nowhere"]), place()),
    () => makeNode(place(), oneOf([0o10_644, 0o140_644, 0o20_600]), deviceNumber(0, below(2) * 300)),
    () => fs.unlinkSync(inner()),
    () => {
      const doomed = [...entriesOf(place())].reverse();
      for (const [path, found] of doomed) (found.isDirectory() ? fs.rmdirSync : fs.unlinkSync)(path);
    },
    () => fs.chmodSync(existing(), oneOf([0o600, 0o755, 0o4755, 0o2775, 0o1777])),
    () => fs.lchownSync(existing(), below(3), below(3)),
    () => fs.lutimesSync(existing(), below(1000), below(1000) / 7),
    () => {
      const [name, value] = oneOf(ATTRIBUTES);
      setAttribute(
        existing((found) => !found.isSymbolicLink()),
        name,
        value,
      );
    },
    () => removeAttribute(existing(), oneOf(ATTRIBUTES)[0]),
  ];
  return () => {
    try {
      oneOf(changes)();
    } catch (error) {
      if (!MISFITS.has((error as NodeJS.ErrnoException).code ?? "")) throw error;
    }
  };
}

/** Yields a folder before its entries, and those in the order of their names. */
function* entriesOf(path: Buffer): Generator<readonly [Buffer, fs.BigIntStats]> {
  const found = fs.lstatSync(path, { bigint: true });
  yield [path, found];
  if (!found.isDirectory()) return;
  for (const name of fs.readdirSync(path, "buffer").sort((a, b) => a.compare(b)))
    yield* entriesOf(Buffer.concat([path, Buffer.from("/"), name]));
}

/** Returns a line for each entry, with everything that a copy must keep. */
export function describeTree(top: string): string[] {
  const firstNames = new Map<bigint, string>();
  return Array.from(entriesOf(Buffer.from(top)), ([path, found]) => {
    const name = JSON.stringify(path.toString("latin1", top.length));
    if (!firstNames.has(found.ino)) firstNames.set(found.ino, name);
    return [
      ...[name, found.mode.toString(8), found.uid, found.gid, found.rdev, firstNames.get(found.ino)],
      // The top folder's mtime is sent separately from the stream.
      name === '""' ? "" : found.mtimeNs,
      found.isFile() ? `${found.size}:${crc32(fs.readFileSync(path))}` : "",
      found.isSymbolicLink() ? fs.readlinkSync(path) : "",
      ...listAttributes(path)
        .toSorted()
        .map((key) => `${key}=${crc32(getAttribute(path, key) ?? "")}`),
    ].join(" ");
  });
}
