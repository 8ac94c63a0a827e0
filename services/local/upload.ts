/** Sends an archive to the API, as a header and then data, and shows the progress. */

import { createReadStream } from "node:fs";
import { stat } from "node:fs/promises";
import { basename, dirname } from "node:path";
import type { ClientWritableStream } from "@grpc/grpc-js";
import type { ImageInfo, ImportImageHeader } from "../../proto/gen/godwit/v1/api.ts";
import type { CreateVolumeRequest, VolumeInfo } from "../../proto/gen/godwit/v1/volume.ts";
import { GodwitError, messageOf } from "../../shared/error.ts";
import { type ApiClient, untilWritable } from "../client/api-client.ts";
import { tarOf } from "./local-tar.ts";
import { startProgress } from "./progress.ts";

/** Size of one message's data, well below the API's limit for a message. */
const CHUNK_BYTES = 256 * 1024;

export interface Source {
  readonly chunks: AsyncIterable<Buffer>;
  /** Size of the archive; 0 means unknown. */
  readonly totalBytes: number;
}

/** Opens a file, or standard input for "-". Returns undefined for a folder. */
export async function openFile(path: string): Promise<Source | undefined> {
  if (path === "-") return { chunks: process.stdin as AsyncIterable<Buffer>, totalBytes: 0 };
  const found = await stat(path).catch((cause: unknown) => {
    throw new GodwitError("not-found", `cannot read ${path}: ${messageOf(cause)}`, { cause });
  });
  if (found.isDirectory()) return undefined;
  async function* chunks(): AsyncGenerator<Buffer> {
    yield* createReadStream(path, { highWaterMark: CHUNK_BYTES });
  }
  return { chunks: chunks(), totalBytes: found.size };
}

interface UploadPart<Header> {
  part: { $case: "header"; value: Header } | { $case: "data"; value: Buffer } | undefined;
}

export async function upload<Header extends { readonly name: string }, Answer>(
  begin: (done: (error: Error | null, answer: Answer) => void) => ClientWritableStream<UploadPart<Header>>,
  header: Header,
  source: Source,
): Promise<Answer> {
  const { promise: answered, resolve, reject } = Promise.withResolvers<Answer>();
  let isAnswered = false;
  const call = begin((error, answer) => {
    isAnswered = true;
    if (error === null) resolve(answer);
    else reject(error);
  });
  using progress = await startProgress();
  const write = async (message: UploadPart<Header>): Promise<void> => {
    if (!call.write(message)) await untilWritable(call);
  };
  const send = async (): Promise<void> => {
    await write({ part: { $case: "header", value: header } });
    let doneBytes = 0;
    for await (const chunk of source.chunks)
      for (let from = 0; from < chunk.length; from += CHUNK_BYTES) {
        if (isAnswered) return; // the API has refused the import, and its answer says why
        const value = chunk.subarray(from, from + CHUNK_BYTES);
        await write({ part: { $case: "data", value } });
        progress.update((doneBytes += value.length), source.totalBytes, header.name);
      }
    call.end();
  };
  const sending = send();
  sending.catch(() => call.cancel()); // the archive cannot be read: cancel the import instead of leaving half of it
  await Promise.race([answered, sending]);
  progress.update(source.totalBytes, source.totalBytes, "checking and storing");
  // If reading the local file failed, report that error rather than the API's: it explains more.
  await sending;
  return await answered;
}

const VOLUME_FLAGS = ["--one-file-system", "--sparse", "--acls", "--xattrs", "--xattrs-include=*"];

/** Packs what is in a folder, or one file under its name. */
export async function packForVolume(path: string): Promise<Source> {
  const chunks =
    (await openFile(path)) === undefined
      ? tarOf(path, ".", VOLUME_FLAGS)
      : tarOf(dirname(path), basename(path), [...VOLUME_FLAGS, "--dereference"]);
  return { chunks, totalBytes: 0 };
}

function untilAborted(source: Source, signal: AbortSignal | undefined): Source {
  async function* chunks(): AsyncGenerator<Buffer> {
    for await (const chunk of source.chunks) {
      signal?.throwIfAborted();
      yield chunk;
    }
  }
  return { ...source, chunks: chunks() };
}

export async function uploadImage(
  api: ApiClient,
  header: ImportImageHeader,
  source: Source,
  signal?: AbortSignal,
): Promise<ImageInfo> {
  await api.findLeader();
  return await upload<ImportImageHeader, ImageInfo>(
    (done) => api.stub.importImage(done),
    header,
    untilAborted(source, signal),
  );
}

/** Creates a volume with the files of a tar. */
export async function importVolume(
  api: ApiClient,
  request: CreateVolumeRequest,
  source: Source,
  signal?: AbortSignal,
): Promise<VolumeInfo> {
  await api.findLeader();
  return await upload<CreateVolumeRequest, VolumeInfo>(
    (done) => api.stub.importVolume(done),
    request,
    untilAborted(source, signal),
  );
}
