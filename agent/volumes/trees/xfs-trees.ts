/**
 * On XFS, a tree is a folder, and a copy reflinks each file. agent/c/trees does that file by file, and uses the btrfs
 * send-stream format. So a copy is consistent only if the container is frozen while the copy is updated.
 */

import { randomBytes } from "node:crypto";
import {
  closeSync,
  existsSync,
  lstatSync,
  openSync,
  readdirSync,
  readlinkSync,
  renameSync,
  rmSync,
  symlinkSync,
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
import { answerTo, program, start } from "./program.ts";
import { readHead } from "./send-stream.ts";
import { isOutOfRoom, liveIn, type PreparedCopy, snapshotsIn, type Trees } from "./trees.ts";
import { Drafts } from "./xfs-drafts.ts";

/** A stream identifies a snapshot by `uuid` and `transaction`, which are the same in all copies of it. */
interface Identity {
  readonly uuid: string;
  readonly transaction: string;
  readonly version: string;
}

/** The drafts that the target of a move prepares before the freeze. Both are mirrors of `parent`. */
interface Ahead {
  readonly parent: string;
  next: { readonly draft: string; readonly receiver: Standby<InputRun> } | undefined;
  live: { readonly draft: string; readonly mirror: Standby<OutputRun> } | undefined;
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

  /** Updates the draft. Returns the source's version, "changing" or "unknown". On failure the draft is deleted. */
  async #mirror(source: string, draft: string, standby?: Standby<OutputRun>): Promise<string> {
    const isLive = source === liveIn(this.#top);
    using _ = this.#reading(isLive ? undefined : source);
    try {
      // One syncfs here saves godwit-trees from flushing the files one by one.
      if (isLive) await this.sync();
      return await answerTo(
        ["mirror", this.#drafts.notes, isLive ? "live" : "still", source, draft],
        standby,
      );
    } catch (error) {
      await this.#drafts.delete(draft);
      throw error;
    }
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

  async prepareCopy(source: string): Promise<PreparedCopy> {
    // In a full volume, space is freed only during the freeze; otherwise the container would use it up.
    let ready = await this.#draftOf(source).catch((error: unknown) => {
      if (!isOutOfRoom(error)) throw error;
      return undefined;
    });
    const standby = standbyForOutput(program());
    return {
      finish: async (path) => {
        const draft = ready ?? this.#drafts.take();
        ready = undefined;
        const said = await this.#mirror(source, draft, standby);
        if (said === "changing") {
          await this.#drafts.giveUp(draft);
          throw new GodwitError("unavailable", "its files changed while a snapshot was taken");
        }
        const version = said === "unknown" ? randomWord() : said;
        await this.#publish(draft, path, { uuid: randomWord(), transaction: "1", version });
      },
      [Symbol.asyncDispose]: async () => {
        standby[Symbol.dispose]();
        if (ready !== undefined) await this.#drafts.giveUp(ready);
        ready = undefined;
      },
    };
  }

  async copyWritable(snapshot: string, path: string): Promise<void> {
    const ready = this.#ahead?.live;
    if (this.#ahead !== undefined) this.#ahead.live = undefined;
    const draft = ready?.draft ?? this.#drafts.take();
    await this.#mirror(snapshot, draft, ready?.mirror);
    await this.#publish(draft, path);
  }

  async remove(path: string, mayLinger = false): Promise<void> {
    if (!existsSync(path)) return;
    if (this.#read.values().some((paths) => paths.includes(path)))
      throw new GodwitError("unavailable", `the snapshot ${basename(path)} is being read`);
    const draft = this.#drafts.takeBack(path);
    await (mayLinger ? this.#drafts.giveUp(draft) : this.#drafts.delete(draft));
  }

  deleteLingering(olderThanMs: number): Promise<void> {
    return this.#drafts.deleteLingering(olderThanMs);
  }

  async versionOf(path: string): Promise<string> {
    return path === liveIn(this.#top)
      ? await answerTo(["version", this.#drafts.notes, path])
      : this.#identityOf(path).version;
  }

  idOf(path: string): bigint {
    return lstatSync(path, { bigint: true }).ino;
  }

  prepareSend(): Disposable {
    return (this.#sender = standbyForOutput(program()));
  }

  send(path: string, parent: string | undefined, signal: AbortSignal): Output {
    const words = (parent === undefined ? [path] : [path, parent]).flatMap((snapshot) => {
      const { transaction, uuid } = this.#identityOf(snapshot);
      return [snapshot, basename(snapshot), uuid, transaction];
    });
    const output = start(["send", this.#drafts.notes, ...words], signal, this.#sender);
    const reading = this.#reading(path, parent);
    return {
      async *[Symbol.asyncIterator]() {
        yield* output;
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
      ahead.next = { draft: next, receiver: standbyForInput(program(), ["receive", next, parent]) };
      ahead.live = { draft: await this.#draftOf(parent), mirror: standbyForOutput(program()) };
    } catch (error) {
      this.#giveUpAhead();
      throw error;
    }
    return { [Symbol.dispose]: () => void (this.#ahead === ahead && this.#giveUpAhead()) };
  }

  #giveUpAhead(): void {
    const { live, next } = this.#ahead ?? {};
    this.#ahead = undefined;
    next?.receiver[Symbol.dispose]();
    live?.mirror[Symbol.dispose]();
    for (const one of [next, live]) if (one !== undefined) this.#drafts.linger(one.draft);
  }

  async #draftOf(source: string): Promise<string> {
    const draft = this.#drafts.take();
    await this.#mirror(source, draft);
    return draft;
  }

  /** Returns a mirror of the parent, and the process that waits to change it, if there is one. */
  async #draftFor(parent: string | undefined): Promise<{ draft: string; run: InputRun | undefined }> {
    if (parent === undefined) return { draft: this.#drafts.makeEmpty(), run: undefined };
    const ahead = this.#ahead;
    if (ahead?.next === undefined || ahead.parent !== parent)
      return { draft: await this.#draftOf(parent), run: undefined };
    const { draft, receiver } = ahead.next;
    ahead.next = undefined;
    return { draft, run: receiver.take() };
  }

  async receive(name: string, given: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void> {
    const { stream, transaction, uuid, ...head } = await readHead(given);
    const parent = this.#allSnapshots().find((path) => this.#identityOf(path).uuid === head.parent);
    if (head.parent !== undefined && parent === undefined)
      throw new GodwitError("corrupt", `the snapshot from which ${name} differs is missing`);
    using _ = this.#reading(parent);
    const { draft, run } = await this.#draftFor(parent);
    try {
      const args = ["receive", draft, ...(parent === undefined ? [] : [parent])];
      await (run?.(stream, signal) ?? runWithInput(program(), args, stream, signal));
    } catch (error) {
      await this.#drafts.delete(draft);
      throw error;
    }
    await this.#publish(draft, `${this.#snapshots}/${name}`, { uuid, transaction, version: randomWord() });
  }
}
