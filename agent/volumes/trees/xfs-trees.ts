/**
 * On XFS, a tree is a folder, and a copy reflinks each file. agent/c/trees does that file by file, and uses the btrfs
 * send-stream format. So a copy is consistent only if the container is frozen while the copy is updated.
 *
 * An update looks only at what has changed. The file system's log tells that of the live tree, and `Differences` of the
 * others. Both are forgotten with a mount or a restart of the agent, after which each tree is walked once.
 */

import { randomBytes } from "node:crypto";
import {
  closeSync,
  existsSync,
  openSync,
  readdirSync,
  readlinkSync,
  renameSync,
  rmSync,
  statfsSync,
  symlinkSync,
  utimesSync,
} from "node:fs";
import { mkdir, open } from "node:fs/promises";
import { basename, dirname } from "node:path";

import { GodwitError } from "../../../shared/error.ts";
import {
  type InputRun,
  type Output,
  type OutputRun,
  runWithInput,
  type Standby,
  standbyForInput,
  standbyForOutput,
} from "../../../shared/programs/piped-command.ts";
import { syncFileSystem } from "../../native/files.ts";
import { answerTo, program, Sheet, start } from "./program.ts";
import { readHead } from "./send-stream.ts";
import { isOutOfRoom, liveIn, type PreparedCopy, snapshotsIn, type Trees } from "./trees.ts";
import { Drafts, idOf } from "./xfs-drafts.ts";

/** If updating a draft took longer than this, another pass before the freeze picks up what has changed meanwhile. */
const SHORT_PASS_MS = 60;
const MAX_PASSES = 4;
/** Looking at this many paths takes a few milliseconds. */
const FEW_PATHS = 100;
/** A tree with many files takes long to make, so it lingers this much longer for each inode of the volume. */
const LINGERS_MS_PER_INODE = 10;

/** A stream identifies a snapshot by `uuid` and `transaction`, which are the same in all copies of it. */
interface Identity {
  readonly uuid: string;
  readonly transaction: string;
  readonly version: string;
}

/** A mirror of a stream's parent, and the process that waits to change it, if there is one. */
interface Receiving {
  readonly draft: string;
  readonly sheet: Sheet;
  readonly receiver?: Standby<InputRun>;
}

/** The drafts that the target of a move prepares before the freeze. Both are mirrors of `parent`. */
interface Ahead {
  readonly parent: string;
  next: Receiving | undefined;
  live: { readonly draft: string; readonly mirror: Standby<OutputRun> } | undefined;
}

interface Mirrored {
  readonly version: string;
  /** A position in the XFS log. It is set if only the log can tell whether the source still has this version. */
  readonly position?: string;
}

const randomWord = (): string => randomBytes(16).toString("hex");

export class XfsTrees implements Trees {
  readonly isAtomic = false;
  hasLostWrites = false;
  readonly #top: string;
  readonly #snapshots: string;
  readonly #drafts: Drafts;
  /** The snapshots that are being read. They must not become drafts meanwhile. */
  readonly #read = new Set<readonly (string | undefined)[]>();
  /** A file descriptor for syncfs(2), which reports every write error since the open, even one the container has seen. */
  #opened: number | undefined;
  #sender: Standby<OutputRun> | undefined;
  #ahead: Ahead | undefined;
  /** The live tree had this version at this position of the log. */
  #known: { readonly live: bigint; readonly version: string; position: string } | undefined;

  constructor(top: string) {
    this.#top = top;
    this.#snapshots = snapshotsIn(top);
    this.#drafts = new Drafts(top);
  }

  complete(names: readonly string[]): string[] {
    return [...names];
  }

  async recover(): Promise<void> {
    this.#opened ??= openSync(this.#top, "r");
    this.#known = undefined;
    this.#giveUpAhead();
    await this.#drafts.recover(
      [liveIn(this.#top), ...this.#allSnapshots()].filter((path) => existsSync(path)),
    );
  }

  close(): void {
    this.#giveUpAhead();
    if (this.#opened !== undefined) closeSync(this.#opened);
    this.#opened = undefined;
    this.hasLostWrites = false;
  }

  /** XFS keeps running after a write error. A copy would lack that data, and an fsync after a move would not report it. */
  async sync(): Promise<void> {
    if (this.#opened === undefined) throw new GodwitError("unavailable", "the volume is not mounted");
    await syncFileSystem(this.#opened).catch(() => (this.hasLostWrites = true));
    if (this.hasLostWrites)
      throw new GodwitError(
        "refused",
        "writes to the volume have failed, as they do when the host's disk is full; restart its container",
      );
  }

  #reading(...paths: (string | undefined)[]): Disposable {
    this.#read.add(paths);
    return { [Symbol.dispose]: () => void this.#read.delete(paths) };
  }

  #allSnapshots(): string[] {
    return readdirSync(this.#snapshots).map((name) => `${this.#snapshots}/${name}`);
  }

  makeEmpty(path: string): Promise<void> {
    return mkdir(path);
  }

  /** Updates the draft. Returns the source's version, or undefined if that was changing. On failure the draft is deleted. */
  async #mirror(source: string, draft: string, standby?: Standby<OutputRun>): Promise<Mirrored | undefined> {
    const { differences, notes, positions } = this.#drafts;
    try {
      if (source === liveIn(this.#top)) return await this.#follow(source, draft, standby);
      using _ = this.#reading(source);
      using sheet = new Sheet(differences.between(idOf(source), idOf(draft)));
      positions.delete(idOf(draft));
      await answerTo(["mirror", sheet.path, notes, source, draft], standby);
      differences.copied(idOf(source), idOf(draft));
      return { version: randomWord() };
    } catch (error) {
      await this.#drafts.delete(draft);
      throw error;
    }
  }

  async #follow(live: string, draft: string, standby?: Standby<OutputRun>): Promise<Mirrored | undefined> {
    const { differences, notes, positions } = this.#drafts;
    // Make a sentinel change: godwit-trees trusts its reading of the XFS log only if it finds this change there.
    utimesSync(notes, 0, new Date());
    await this.sync();
    using sheet = new Sheet();
    const args = ["follow", sheet.path, notes, live, draft, positions.get(idOf(draft)) ?? "0"];
    const [position = "0", said = "changing"] = (await answerTo(args, standby)).split(" ");
    positions.set(idOf(draft), position);
    differences.edited(idOf(draft), sheet.edits);
    if (said === "changing") return undefined;
    return said === "logged"
      ? { version: randomWord(), position }
      : { version: said === "unknown" ? randomWord() : said };
  }

  /** Returns a draft that lacks only the latest changes, and whose differences from `parent` are known. */
  async #closeDraftOf(source: string, parent: string | undefined): Promise<string> {
    using _ = this.#reading(parent);
    await this.#drafts.deleteSurplus();
    const [draft, { differences, notes }] = [this.#drafts.take(), this.#drafts];
    await using undo = new AsyncDisposableStack();
    undo.defer(() => this.#drafts.delete(draft));
    for (let pass = 0, beforeMs = Infinity; pass < MAX_PASSES; pass += 1) {
      const beganMs = performance.now();
      await this.#mirror(source, draft);
      const known = parent === undefined ? undefined : differences.between(idOf(parent), idOf(draft));
      if (parent !== undefined && (known?.size ?? Infinity) > FEW_PATHS) {
        using sheet = new Sheet(known);
        await answerTo(["differ", sheet.path, notes, draft, parent]);
        differences.set(idOf(parent), idOf(draft), sheet.edits);
      }
      const tookMs = performance.now() - beganMs;
      if (tookMs < SHORT_PASS_MS || (pass > 1 && tookMs > 0.8 * beforeMs)) break;
      beforeMs = tookMs;
    }
    undo.move();
    return draft;
  }

  /** XFS journals changes in order, so once the rename is on disk, so are all earlier clones and notes. */
  async #publish(draft: string, path: string, identity?: Identity): Promise<void> {
    try {
      const note = this.#drafts.noteOf(draft, "identity");
      rmSync(note, { force: true });
      // A symlink's target is journalled, unlike a file's content.
      if (identity !== undefined) symlinkSync(JSON.stringify(identity), note);
      renameSync(draft, path);
    } catch (error) {
      await this.#drafts.delete(draft);
      throw error;
    }
    await using folder = await open(dirname(path));
    await folder.sync();
  }

  #identityOf(snapshot: string): Identity {
    return JSON.parse(readlinkSync(this.#drafts.noteOf(snapshot, "identity"))) as Identity;
  }

  async prepareCopy(source: string, parent?: string): Promise<PreparedCopy> {
    // In a full volume, space is freed only during the freeze; otherwise the container would use it up.
    let ready = await this.#closeDraftOf(source, parent).catch((error: unknown) => {
      if (!isOutOfRoom(error)) throw error;
      return undefined;
    });
    const standby = standbyForOutput(program());
    return {
      finish: async (path) => {
        const draft = ready ?? this.#drafts.take();
        ready = undefined;
        const mirrored = await this.#mirror(source, draft, standby);
        if (mirrored === undefined) {
          this.#drafts.linger(draft);
          throw new GodwitError("unavailable", "its files changed while a snapshot was taken");
        }
        const { position, version } = mirrored;
        if (source === liveIn(this.#top))
          this.#known = position === undefined ? undefined : { live: idOf(source), version, position };
        await this.#publish(draft, path, { uuid: randomWord(), transaction: "1", version });
      },
      [Symbol.asyncDispose]: () => {
        standby[Symbol.dispose]();
        if (ready !== undefined) this.#drafts.linger(ready);
        ready = undefined;
        return Promise.resolve();
      },
    };
  }

  async copyWritable(snapshot: string, path: string): Promise<void> {
    const ready = this.#ahead?.live;
    if (this.#ahead !== undefined) this.#ahead.live = undefined;
    const draft = ready?.draft ?? this.#drafts.take();
    await this.#mirror(snapshot, draft, ready?.mirror);
    this.#drafts.forget(draft);
    this.#drafts.positions.clear();
    await this.#publish(draft, path);
  }

  async remove(path: string, mayLinger = false): Promise<void> {
    if (!existsSync(path)) return;
    if (this.#read.values().some((paths) => paths.includes(path)))
      throw new GodwitError("unavailable", `the snapshot ${basename(path)} is being read`);
    const draft = this.#drafts.takeBack(path);
    if (mayLinger) this.#drafts.linger(draft);
    else await this.#drafts.delete(draft);
  }

  deleteLingering(olderThanMs: number): Promise<void> {
    const { ffree, files } = statfsSync(this.#top);
    return this.#drafts.deleteLingering(olderThanMs && olderThanMs + LINGERS_MS_PER_INODE * (files - ffree));
  }

  async versionOf(path: string): Promise<string> {
    if (path !== liveIn(this.#top)) return this.#identityOf(path).version;
    const known = this.#known;
    if (known?.live !== idOf(path)) return await answerTo(["version", path]);
    await this.sync();
    known.position = await answerTo(["unchanged", path, known.position]);
    return known.position === "0" ? randomWord() : known.version;
  }

  idOf(path: string): bigint {
    return idOf(path);
  }

  prepareSend(): Disposable {
    return (this.#sender = standbyForOutput(program()));
  }

  send(path: string, parent: string | undefined, signal: AbortSignal): Output {
    const words = (parent === undefined ? [path] : [path, parent]).flatMap((snapshot) => {
      const { transaction, uuid } = this.#identityOf(snapshot);
      return [snapshot, basename(snapshot), uuid, transaction];
    });
    const { differences, notes } = this.#drafts;
    const pair = parent === undefined ? undefined : ([idOf(parent), idOf(path)] as const);
    const sheet = new Sheet(pair && differences.between(...pair));
    const output = start(["send", sheet.path, notes, ...words], signal, this.#sender);
    const reading = new DisposableStack();
    reading.use(sheet);
    reading.use(this.#reading(path, parent));
    return {
      async *[Symbol.asyncIterator]() {
        yield* output;
        if (pair !== undefined && !reading.disposed) differences.set(...pair, sheet.edits);
        reading[Symbol.dispose]();
      },
      async [Symbol.asyncDispose]() {
        using _ = reading;
        await output[Symbol.asyncDispose]();
      },
    };
  }

  async prepareReceive(parent: string): Promise<Disposable> {
    this.#giveUpAhead();
    const ahead: Ahead = (this.#ahead = { parent, next: undefined, live: undefined });
    try {
      const next = await this.#draftOf(parent);
      const sheet = new Sheet();
      ahead.next = {
        draft: next,
        sheet,
        receiver: standbyForInput(program(), ["receive", sheet.path, next, parent]),
      };
      ahead.live = { draft: await this.#draftOf(parent), mirror: standbyForOutput(program()) };
      // Otherwise the sync in the freeze would have to write these trees.
      await this.sync();
    } catch (error) {
      this.#giveUpAhead();
      throw error;
    }
    return { [Symbol.dispose]: () => void (this.#ahead === ahead && this.#giveUpAhead()) };
  }

  #giveUpAhead(): void {
    const { live, next } = this.#ahead ?? {};
    this.#ahead = undefined;
    next?.receiver?.[Symbol.dispose]();
    next?.sheet[Symbol.dispose]();
    live?.mirror[Symbol.dispose]();
    for (const one of [next, live]) if (one !== undefined) this.#drafts.linger(one.draft);
  }

  async #draftOf(source: string): Promise<string> {
    await this.#drafts.deleteSurplus();
    const draft = this.#drafts.take();
    await this.#mirror(source, draft);
    return draft;
  }

  async #draftFor(parent: string | undefined): Promise<Receiving> {
    if (parent === undefined) return { draft: this.#drafts.makeEmpty(), sheet: new Sheet() };
    const ahead = this.#ahead;
    if (ahead?.next === undefined || ahead.parent !== parent)
      return { draft: await this.#draftOf(parent), sheet: new Sheet() };
    const { next } = ahead;
    ahead.next = undefined;
    return next;
  }

  async receive(name: string, given: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void> {
    const { stream, transaction, uuid, ...head } = await readHead(given);
    const parent = this.#allSnapshots().find((path) => this.#identityOf(path).uuid === head.parent);
    if (head.parent !== undefined && parent === undefined)
      throw new GodwitError("corrupt", `the snapshot from which ${name} differs is missing`);
    using _ = this.#reading(parent);
    const { draft, receiver, sheet } = await this.#draftFor(parent);
    using _sheet = sheet;
    try {
      const args = ["receive", sheet.path, draft, ...(parent === undefined ? [] : [parent])];
      await (receiver?.take()?.(stream, signal) ?? runWithInput(program(), args, stream, signal));
      this.#drafts.differences.edited(idOf(draft), sheet.edits);
    } catch (error) {
      await this.#drafts.delete(draft);
      throw error;
    }
    await this.#publish(draft, `${this.#snapshots}/${name}`, { uuid, transaction, version: randomWord() });
  }
}
