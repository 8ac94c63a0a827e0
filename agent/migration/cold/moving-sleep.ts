/** Sends and receives what a sleeper has besides the files of a stopped container: its saved memory and its packets. */

import { createReadStream } from "node:fs";
import { mkdir, readdir, writeFile } from "node:fs/promises";
import { dirname } from "node:path";

import { SleepCause } from "../../../proto/gen/godwit/v1/sleep.ts";
import { CheckpointDescription, RecordKind } from "../../../proto/gen/godwit/v1/stream.ts";
import { GodwitError } from "../../../shared/error.ts";
import { syncFolder } from "../../../shared/files/replace-file.ts";
import type { Sleep } from "../../model/record.ts";
import { whileRoom } from "../../../shared/files/disk-room.ts";
import { diskError } from "../../runtime/layer/apply.ts";
import type { PacketHold } from "../../runtime/network/packet-hold.ts";
import { collect, joinedBodies } from "../../stream/record-bodies.ts";
import type { RecordWriter } from "../../stream/record-writer.ts";
import type { StreamRecord } from "../../stream/records.ts";
import type { ImageSender } from "../../stream/sender.ts";
import type { OutgoingMove } from "../copy/copy-job.ts";
import { refuseForeignDump } from "../target/restoration.ts";
import type { TargetInputs } from "../target/restore-job.ts";

const PIECE_BYTES = 1024 * 1024;
const MAX_SLEEP_BYTES = 1024 * 1024;
const MAX_FILES = 16;
const FILE_NAME = /^[a-z][a-z.-]{0,63}$/;

/** Call this before all else, so that a target that could not wake the container refuses it at once. */
export const announceSleep = (writer: RecordWriter, sleep: Sleep): Promise<void> =>
  writer.write(RecordKind.SLEEP, Buffer.from(JSON.stringify(sleep)));

/** The files travel sealed as they are, because a container's key is the same on all hosts. */
export async function sendSleepFiles(
  writer: RecordWriter,
  folder: string,
  signal: AbortSignal,
): Promise<void> {
  for (const name of await readdir(folder))
    await writer.writePieces(
      RecordKind.SLEEP_FILE,
      createReadStream(`${folder}/${name}`, { highWaterMark: PIECE_BYTES, signal }),
      name,
    );
}

/** Makes the target hold the sleeper's packets from now on, and sends it those that have come here. */
export async function handOverPackets(
  { record, runtime }: Pick<OutgoingMove, "record" | "runtime">,
  writer: RecordWriter,
  sender: ImageSender,
): Promise<void> {
  const packets = await runtime.sleeper.handOver(record, async () => {
    await writer.write(RecordKind.STANDSTILL, new Uint8Array(0));
    await sender.drain();
  });
  for (const packet of packets) await writer.write(RecordKind.PACKET, packet);
}

/** Receives a sleeper's records on the target. The dump itself passes admission when the container wakes. */
export class IncomingSleep {
  readonly #inputs: Pick<TargetInputs, "host" | "runtime" | "signal">;
  readonly #hold: Pick<PacketHold, "begin" | "take">;
  #sleep: Sleep | undefined;
  readonly #names = new Set<string>();

  constructor(
    inputs: Pick<TargetInputs, "host" | "runtime" | "signal">,
    hold: Pick<PacketHold, "begin" | "take">,
  ) {
    this.#inputs = inputs;
    this.#hold = hold;
  }

  /** Returns false for a record of another kind. */
  async take(record: StreamRecord, rest: AsyncIterator<StreamRecord>): Promise<boolean> {
    switch (record.header.kind) {
      case RecordKind.SLEEP: {
        const sleep = decodeSleep(await collect(record.body, MAX_SLEEP_BYTES));
        refuseForeignDump(
          this.#inputs.host,
          CheckpointDescription.decode(Buffer.from(sleep.description, "base64")),
        );
        this.#sleep = sleep;
        return true;
      }
      case RecordKind.SLEEP_FILE:
        await this.#store(record.header.name, joinedBodies(record, rest));
        return true;
      case RecordKind.STANDSTILL:
        this.#hold.begin();
        return true;
      case RecordKind.PACKET:
        this.#hold.take(await collect(record.body));
        return true;
      default:
        return false;
    }
  }

  async #store(name: string, pieces: AsyncIterable<Uint8Array>): Promise<void> {
    const { runtime, signal } = this.#inputs;
    const folder = runtime.paths.sleep;
    if (!FILE_NAME.test(name) || this.#names.has(name) || this.#names.add(name).size > MAX_FILES)
      throw new GodwitError(
        "corrupt",
        "the sleeper's files arrived with an invalid or repeated name, or are too many",
      );
    try {
      await mkdir(folder, { recursive: true, mode: 0o700 });
      const fitting = whileRoom(pieces, folder, "the disk of this host lacks room for its saved memory");
      await writeFile(`${folder}/${name}`, fitting, { flag: "wx", mode: 0o600, flush: true, signal });
    } catch (error) {
      throw diskError(error);
    }
  }

  /** Call this when the stream has ended. When it resolves, the saved memory survives a power cut. */
  async complete(): Promise<Sleep> {
    if (this.#sleep === undefined || this.#names.size === 0)
      throw new GodwitError("corrupt", "the stream ended without the container's saved memory");
    // An answer from the source may have made other hosts send there again.
    this.#hold.begin();
    const { data, dir, sleep } = this.#inputs.runtime.paths;
    for (const folder of new Set([sleep, data, dirname(data), dirname(dir)])) await syncFolder(folder);
    return this.#sleep;
  }
}

const isCount = (value: unknown): boolean => Number.isSafeInteger(value) && Number(value) >= 0;
const isText = (value: unknown): boolean => typeof value === "string";

/** These values go into this host's reports, and one that is malformed would make the leader refuse them all. */
const IS_VALID: Readonly<Record<keyof Sleep, (value: unknown) => boolean>> = {
  id: isText,
  cause: (value) => Object.values<unknown>(SleepCause).includes(value),
  sinceMs: isCount,
  memoryBytes: isCount,
  diskBytes: isCount,
  needs: (value) =>
    Array.isArray(value) && value.length <= 64 && value.every((one) => isText(one) && one.length <= 200),
  mostCpus: (value) => value === undefined || (isCount(value) && Number(value) < 2 ** 32),
  description: isText,
  tolerance: (value) => value === undefined || (typeof value === "object" && value !== null),
  wasTried: (value) => value === undefined || value === true,
  hasCarried: (value) => value === undefined || value === true,
  isAwaited: (value) => value === undefined || value === true,
};

function decodeSleep(bytes: Buffer): Sleep {
  let sleep: Record<string, unknown> | undefined;
  try {
    sleep = JSON.parse(bytes.toString()) as Record<string, unknown>;
  } catch {
    // The check below refuses malformed JSON.
  }
  if (!Object.entries(IS_VALID).every(([name, isValid]) => isValid(sleep?.[name])))
    throw new GodwitError("corrupt", "the description of the container's saved memory is malformed");
  return sleep as unknown as Sleep;
}
