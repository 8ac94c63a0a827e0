/**
 * Looks at single files of a volume and changes them, while its containers run. Those can replace any name at any
 * moment, so no link is followed, and whatever is read or written is first held by a descriptor.
 */

import { setTimeout as delay } from "node:timers/promises";
import * as fs from "node:fs";
import { writeFile } from "node:fs/promises";

import { type FileEdit, type FileEdits, SourceFile } from "../../proto/gen/godwit/v1/source.ts";
import { GodwitError } from "../../shared/error.ts";
import {
  attributesOf,
  Content,
  contentOfBytes,
  contentOfFile,
  kindOfContent,
} from "../../shared/files/source-file.ts";
import { O_PATH } from "../../shared/linux/kernel-constants.ts";
import { openAtOnce } from "../native/read-inside.ts";

/** A file has this name at the top of the volume until it is complete. */
const INCOMING = ".godwit-incoming";
/** A program that handles the kernel's lease-break signal releases its lease well within this time. */
const LEASE_MS = 5_000;

interface Held {
  readonly path: string;
  readonly stats: fs.Stats;
}

/** Names are in latin1, which keeps every byte. */
const below = (folder: string, name: string): Buffer => Buffer.from(`${folder}/${name}`, "latin1");
const codeOf = (error: unknown): string | undefined => (error as NodeJS.ErrnoException).code;
const changed = ({ path }: SourceFile): GodwitError =>
  new GodwitError("refused", `a container has changed ${JSON.stringify(path.toString())} too`);

function hold(entry: fs.PathLike, opened: DisposableStack): Held | undefined {
  try {
    const descriptor = opened.adopt(fs.openSync(entry, O_PATH | fs.constants.O_NOFOLLOW), fs.closeSync);
    return { path: `/proc/self/fd/${descriptor}`, stats: fs.fstatSync(descriptor) };
  } catch (error) {
    if (codeOf(error) === "ENOENT") return undefined;
    throw error;
  }
}

/**
 * Waits until no container has a lease on the file, and keeps new ones off it until the result is disposed. A plain open
 * would wait on one of the few threads that all file operations of the agent share.
 */
async function withoutLease({ path }: Held, flags: number): Promise<Disposable> {
  for (const deadlineMs = performance.now() + LEASE_MS; ; await delay(20))
    try {
      const file = openAtOnce(path, flags);
      return { [Symbol.dispose]: () => fs.closeSync(file) };
    } catch (error) {
      if (!(error instanceof GodwitError) || performance.now() > deadlineMs) throw error;
    }
}

/** Returns the file's name below its held folder; undefined if there is no such folder. */
function entryOf(root: string, path: Buffer, opened: DisposableStack): Buffer | undefined {
  const names = path.length === 0 ? [] : path.toString("latin1").split("/");
  if (names.some((name) => /^\.{0,2}$|\0/.test(name)))
    throw new GodwitError("invalid", `${JSON.stringify(path.toString())} is not a path in a volume`);
  let entry: Buffer = Buffer.from(root);
  for (const name of names) {
    const folder = hold(entry, opened);
    if (folder?.stats.isDirectory() !== true) return undefined;
    entry = below(folder.path, name);
  }
  return entry;
}

async function contentOf(entry: Buffer, held: Held | undefined): Promise<string> {
  if (held === undefined) return Content.none;
  if (held.stats.isFile()) {
    using _ = await withoutLease(held, fs.constants.O_RDONLY);
    return await contentOfFile(held.path);
  }
  if (held.stats.isSymbolicLink()) return await contentOfBytes("link", [fs.readlinkSync(entry, "buffer")]);
  return held.stats.isDirectory() ? Content.folder : Content.other;
}

export async function inspectFiles(root: string, wanted: readonly SourceFile[]): Promise<SourceFile[]> {
  const files: SourceFile[] = [];
  for (const { path } of wanted) {
    using opened = new DisposableStack();
    const entry = entryOf(root, path, opened);
    const held = entry && hold(entry, opened);
    const found = entry && held && { content: await contentOf(entry, held), ...attributesOf(held.stats) };
    files.push(SourceFile.fromPartial({ path, ...found }));
  }
  return files;
}

function setAttributes(entry: Buffer, { gid, mode, uid }: SourceFile, opened: DisposableStack): void {
  fs.lchownSync(entry, uid, gid);
  const held = hold(entry, opened);
  if (held?.stats.isSymbolicLink() === false) fs.chmodSync(held.path, mode & 0o7777);
}

/** Writes a piece of the new file. Returns the file once it is complete and on the disk. */
async function receive(
  incoming: Buffer,
  { data, offset }: FileEdit,
  file: SourceFile,
  opened: DisposableStack,
) {
  if (offset === 0) {
    fs.rmSync(incoming, { force: true });
    fs.writeFileSync(incoming, "", { flag: "wx", mode: 0o600 });
  }
  const held = hold(incoming, opened);
  if (held?.stats.isFile() === true) {
    opened.use(await withoutLease(held, fs.constants.O_WRONLY));
    await using handle = await fs.promises.open(held.path, "a");
    await handle.truncate(offset);
    await handle.appendFile(data);
    if (offset + data.length < file.size) return undefined;
    await handle.utimes(new Date(), new Date(file.modifiedMs));
    if ((await contentOfFile(held.path)) === file.content) return await handle.sync().then(() => held);
  }
  throw new GodwitError("refused", `${JSON.stringify(file.path.toString())} has changed while it was sent`);
}

/** Returns false for a folder that is not empty: the remaining files belong to a container. */
function remove(entry: Buffer, { stats }: Held): boolean {
  try {
    (stats.isDirectory() ? fs.rmdirSync : fs.unlinkSync)(entry);
    return true;
  } catch (error) {
    if (codeOf(error) === "ENOTEMPTY") return false;
    throw error;
  }
}

async function editFile(root: string, edit: FileEdit, isMounted: boolean): Promise<void> {
  const { expected, file = SourceFile.create() } = edit;
  using opened = new DisposableStack();
  const [entry, kind] = [entryOf(root, file.path, opened), kindOfContent(file.content)];
  if (kind === Content.none && (entry === undefined || isMounted)) return;
  if (entry === undefined) throw changed(file);
  if (expected === file.content) return setAttributes(entry, file, opened);
  const incoming = Buffer.from(`${root}/${INCOMING}`);
  using unfinished = new DisposableStack();
  unfinished.defer(() => fs.rmSync(incoming, { force: true }));
  const received = kind === "file" ? await receive(incoming, edit, file, opened) : undefined;
  if (kind === "file" && received === undefined) return void unfinished.move();

  const held = hold(entry, opened);
  const present = await contentOf(entry, held);
  if (present === file.content) return;
  const now = fs.lstatSync(entry, { throwIfNoEntry: false });
  if (
    present !== expected ||
    now?.ino !== held?.stats.ino ||
    (now?.isFile() && now.ctimeMs !== held?.stats.ctimeMs)
  )
    throw changed(file);
  if (held !== undefined && isMounted) {
    if (received === undefined || !held.stats.isFile())
      throw new GodwitError(
        "refused",
        `${JSON.stringify(file.path.toString())} is mounted, and must keep its kind`,
      );
    opened.use(await withoutLease(held, fs.constants.O_WRONLY));
    await writeFile(held.path, fs.createReadStream(received.path));
    return setAttributes(entry, file, opened);
  }
  const isInTheWay =
    held !== undefined && (kind !== "file" || held.stats.isDirectory()) && !remove(entry, held);
  if (kind === Content.none) return;
  if (isInTheWay) throw changed(file);
  if (kind === "file") {
    setAttributes(incoming, file, opened);
    return fs.renameSync(incoming, entry);
  }
  if (kind === "link") fs.symlinkSync(edit.data, entry);
  else fs.mkdirSync(entry);
  setAttributes(entry, file, opened);
}

export async function editFiles(root: string, { edits, mounted }: FileEdits): Promise<void> {
  for (const edit of edits)
    await editFile(root, edit, ["", ...mounted].includes(edit.file?.path.toString() ?? ""));
}
