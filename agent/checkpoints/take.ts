/** Takes a checkpoint of a running container into a file on this host, and sends that to the nodes that keep it. */

import { createReadStream } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";

import { GodwitError } from "../../shared/error.ts";
import type { CheckpointOrder, CheckpointPeer } from "../../proto/gen/godwit/v1/checkpoint.ts";
import { filled } from "../pager/lazy-pages.ts";
import type { ContainerRuntime } from "../runtime/runtime.ts";
import { diskError } from "../runtime/layer/apply.ts";
import { makeDumpFolder } from "../migration/files/dump-folder.ts";
import type { Copied } from "../migration/files/copied.ts";
import { type CompleteCopy, copyContainer } from "../migration/source/copy.ts";
import { storedCopy } from "../migration/source/stored-copy.ts";
import { thaw } from "../migration/source/thaw.ts";
import type { TreeState } from "../migration/files/tree-copy.ts";
import type { ContainerRecord, InitProcess, RecordStatus } from "../model/record.ts";
import { unmountAndRemove } from "../native/remove-tree.ts";
import { FileSender } from "../stream/file-sender.ts";
import { type Abilities, openSender } from "../stream/sender.ts";
import { SealedFileWriter } from "./sealed-file.ts";
import { checkpointStream, withRetries } from "./transfer.ts";
import type { CheckpointHost } from "./checkpoint-host.ts";

/** Rounds before the freeze: the first copies all memory, the second what was written meanwhile. */
const ROUNDS = 2;
const KEEPER_SILENT_MS = 60_000;
const SESSION_ENDS_MS = 2_000;
const LOOK_MS = 20;

/**
 * The agent remembers the state of a container's files from one checkpoint to the next. Each of these limits
 * keeps that below some 30 MB. If a container has more files or blocks, every checkpoint sends everything.
 */
const MAX_FILES = 100_000;
const MAX_BLOCKS = 1_000_000;

/** The source keeps this about its last checkpoint, so that the next one can build upon it. */
export interface RememberedCheckpoint extends Copied {
  readonly id: string;
  /** Salt of the checkpoint's file. */
  readonly salt: Uint8Array;
  /** Init process of the container. After a restart, the next checkpoint cannot build upon this one. */
  readonly init: InitProcess;
}

export interface TakeInputs {
  readonly host: CheckpointHost;
  readonly runtime: ContainerRuntime;
  /** Returns the present record: its status changes while the checkpoint is taken. */
  readonly record: () => ContainerRecord | undefined;
  readonly order: CheckpointOrder;
  /** The checkpoint to build upon, which the keepers have; undefined means that everything is sent. */
  readonly base: RememberedCheckpoint | undefined;
  readonly signal: AbortSignal;
  /** Persists the status before it returns. */
  readonly setStatus: (status: RecordStatus) => void;
}

export interface TakenCheckpoint {
  readonly baseId: string;
  readonly sizeBytes: number;
  readonly memoryBytes: number;
  readonly wholeBytes: number;
  /** Milliseconds from the freeze until the container ran again. */
  readonly blackoutMs: number;
}

/**
 * Takes a checkpoint into a sealed file on this host. It copies as a move does, but the stream goes to the file,
 * and the container runs on here as soon as everything is copied. The container also runs on if this throws.
 */
export async function takeCheckpoint(
  inputs: TakeInputs,
): Promise<{ readonly figures: TakenCheckpoint; readonly remembered: RememberedCheckpoint | undefined }> {
  const { host, order, record, runtime, signal } = inputs;
  // Wait briefly: the user gets a command's exit code a moment before its session is cleaned up.
  for (let waitedMs = 0; waitedMs < SESSION_ENDS_MS && host.exec().isBusy(runtime.id); waitedMs += LOOK_MS)
    await delay(LOOK_MS, undefined, { signal });
  const before = record();
  const running = before?.status;
  if (before === undefined || running?.kind !== "running")
    throw new GodwitError(
      "refused",
      `the container is ${running?.kind === "asleep" ? "asleep" : "not running"}`,
    );
  // A move cannot wait for exec sessions and ends them. A checkpoint can be taken later, so it leaves them
  // alone.
  if (host.exec().isBusy(runtime.id))
    throw new GodwitError(
      "refused",
      'a "godwit exec" session is open in the container; try again when it has ended',
    );
  const path = host.checkpoints.spoolPath(order.id);
  await filled(runtime.paths.lazyPages, signal);
  await makeDumpFolder(runtime.paths.images);
  await using undo = new AsyncDisposableStack();
  undo.defer(() => unmountAndRemove(runtime.paths.images));
  const base =
    inputs.base !== undefined && canBuildUpon(inputs.base, running.init, order) ? inputs.base : undefined;
  using file = new SealedFileWriter(path, order.key, base?.salt);
  let copy: CompleteCopy | undefined;
  let blackoutMs = 0;
  const { frozenMs, job } = storedCopy({ ...inputs, id: order.id, verify: order.verify, rounds: ROUNDS });
  try {
    copy = await copyContainer({
      ...job,
      host,
      record: before,
      running,
      purpose: { kind: "checkpoint", base },
      sender: new CheckpointSink(file, order.takesSegments),
      farewell: "a checkpoint of the container is being taken",
    });
    undo.use(copy);
  } catch (error) {
    host.checkpoints.emptySpool(order.id);
    throw diskError(error);
  } finally {
    const now = record();
    const thawed = now && (await thaw(runtime, now));
    blackoutMs = frozenMs();
    if (thawed !== undefined) inputs.setStatus({ ...thawed, ...(copy !== undefined && { dumped: true }) });
  }
  // Finish the file only now that the container runs again: the disk may be slow.
  try {
    file.finish();
  } catch (error) {
    host.checkpoints.emptySpool(order.id);
    throw diskError(error);
  }
  const copied = await copy.copied();
  return {
    figures: {
      baseId: base?.id ?? "",
      sizeBytes: file.sizeBytes,
      memoryBytes: job.progress.report().figures?.memoryBytes ?? 0,
      wholeBytes: copy.wholeBytes,
      blackoutMs,
    },
    remembered: isRemembered(copied.trees)
      ? { ...copied, id: order.id, salt: file.salt, init: running.init }
      : undefined,
  };
}

function isRemembered(trees: Copied["trees"]): boolean {
  const sum = (of: (tree: TreeState) => number): number =>
    trees.values().reduce((before, tree) => before + of(tree), 0);
  return sum(({ sent }) => sent.size) <= MAX_FILES && sum(({ blocks }) => blocks.count) <= MAX_BLOCKS;
}

const canBuildUpon = (base: RememberedCheckpoint, init: InitProcess, order: CheckpointOrder): boolean =>
  base.init.pid === init.pid &&
  base.init.startTicks === init.startTicks &&
  (base.segments === undefined || order.takesSegments);

class CheckpointSink extends FileSender {
  readonly #file: SealedFileWriter;
  /** The optional formats of a dump are off, because any host may have to restore the checkpoint. */
  readonly peer: Abilities;

  constructor(file: SealedFileWriter, takesSegments: boolean) {
    super();
    this.peer = { takesSegments };
    this.#file = file;
  }

  get sentBytes(): number {
    return this.#file.sizeBytes;
  }
  get rawBytes(): number {
    return this.#file.rawBytes;
  }
  write(bytes: Uint8Array): Promise<void> {
    this.#file.write(bytes);
    return Promise.resolve();
  }
  override hurry(): void {
    this.#file.hurry();
  }
}

/** Sends the checkpoint to each of its keepers, and then empties the file here. */
export async function sendToKeepers(
  host: CheckpointHost,
  order: CheckpointOrder,
  signal: AbortSignal,
): Promise<void> {
  const path = host.checkpoints.spoolPath(order.id);
  try {
    await Promise.all(
      order.keepers.map((keeper) => withRetries(signal, () => send(host, order.id, path, keeper, signal))),
    );
  } finally {
    host.checkpoints.emptySpool(order.id);
  }
}

async function send(
  host: CheckpointHost,
  id: string,
  path: string,
  keeper: CheckpointPeer,
  signal: AbortSignal,
): Promise<void> {
  const { config, streams, identity } = host;
  await using sender = await openSender({
    streams,
    ends: {
      role: "source",
      migration: checkpointStream(id, keeper.node),
      node: config.node,
      identity,
      peerNode: keeper.node,
      peerKey: keeper.key,
    },
    signal,
    idleTimeoutMs: KEEPER_SILENT_MS,
    bytesPerSecond: config.moveBytesPerSecond ?? 0,
  });
  for await (const piece of createReadStream(path, { highWaterMark: 1024 * 1024, signal }))
    await sender.write(piece as Buffer);
  await sender.finish();
}
