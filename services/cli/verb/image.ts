/** `image import` and `image rm`. */

import { createReadStream } from "node:fs";
import { readdir, stat } from "node:fs/promises";
import { text } from "node:stream/consumers";
import type { ClientWritableStream } from "@grpc/grpc-js";
import type { ImageInfo, ImportImageRequest } from "../../../proto/gen/godwit/v1/api.ts";
import type { ImageConfig } from "../../../proto/gen/godwit/v1/spec.ts";
import { GodwitError } from "../../../proto/contract/error.ts";
import { untilWritable } from "../api-client.ts";
import { printJson, type OutputFormat } from "../output.ts";
import { startProgress, type Progress } from "../progress.ts";
import { formatBytes } from "../quantity.ts";
import { connectApi } from "../session.ts";
import { lookUpAll } from "../several-names.ts";
import { imageRow } from "../shape/image.ts";
import { remark, say } from "../say.ts";

/** Size of one message's data, well below the API's limit for a message. */
const CHUNK_BYTES = 256 * 1024;
/** A folder with one of these is taken for a root file system; "rootfs" is where Incus images have theirs. */
const ROOT_FOLDERS = ["bin", "etc", "usr", "rootfs"];
const SQUASHFS_MAGIC = "hsqs";

interface Source {
  readonly chunks: AsyncIterable<Buffer>;
  /** Size of the archive; 0 means unknown. */
  readonly totalBytes: number;
}

export interface ImportOptions {
  readonly api?: string;
  readonly output: OutputFormat;
  readonly format: string;
  readonly config: ImageConfig;
}

export async function importImage(name: string, path: string, options: ImportOptions): Promise<void> {
  const source = await openSource(path);
  using api = await connectApi(options.api);
  await api.findLeader();
  const { promise: answered, resolve, reject } = Promise.withResolvers<ImageInfo>();
  const answer: { done: boolean } = { done: false };
  const call = api.stub.importImage((error, image) => {
    answer.done = true;
    if (error === null) resolve(image);
    else reject(error);
  });
  {
    using progress = await startProgress();
    const sending = send(
      call,
      { name, format: options.format, config: options.config },
      source,
      progress,
      () => answer.done,
    );
    sending.catch(() => call.cancel()); // the archive cannot be read: cancel the import instead of leaving half of it
    await Promise.race([answered, sending]);
    progress.update(source.totalBytes, source.totalBytes, "checking and storing");
    // If reading the local file failed, report that error rather than the API's: it explains more.
    await sending;
    await answered;
  }
  const image = await answered;
  for (const notice of image.notices) remark(`notice: ${notice}`);
  if (options.output === "json") printJson(imageRow(image));
  else
    say(
      `${image.name} imported: ${image.digest.slice(0, 19)}, ${formatBytes(image.sizeBytes)} in ${image.layers} layer${image.layers === 1 ? "" : "s"}`,
    );
}

async function send(
  call: ClientWritableStream<ImportImageRequest>,
  header: { name: string; format: string; config: ImageConfig },
  source: Source,
  progress: Progress,
  answered: () => boolean,
): Promise<void> {
  const write = async (message: ImportImageRequest): Promise<void> => {
    if (!call.write(message)) await untilWritable(call);
  };
  await write({ part: { $case: "header", value: header } });
  let doneBytes = 0;
  for await (const chunk of source.chunks) {
    for (let from = 0; from < chunk.length; from += CHUNK_BYTES) {
      if (answered()) return; // the API has refused the import, and its answer says why
      const value = chunk.subarray(from, from + CHUNK_BYTES);
      await write({ part: { $case: "data", value } });
      doneBytes += value.length;
      progress.update(doneBytes, source.totalBytes, header.name);
    }
  }
  call.end();
}

async function openSource(path: string): Promise<Source> {
  if (path === "-") return { chunks: process.stdin as AsyncIterable<Buffer>, totalBytes: 0 };
  let found;
  try {
    found = await stat(path);
  } catch (error) {
    throw new GodwitError(
      "not-found",
      `cannot read ${path}: ${error instanceof Error ? error.message : String(error)}`,
      { cause: error },
    );
  }
  if (found.isFile() && (await text(createReadStream(path, { end: 3 }))) === SQUASHFS_MAGIC) {
    const { tarOfSquashfs } = await import("../local-tar.ts");
    return { chunks: tarOfSquashfs(path), totalBytes: 0 };
  }
  if (!found.isDirectory())
    return { chunks: createReadStream(path, { highWaterMark: CHUNK_BYTES }), totalBytes: found.size };
  const names = await readdir(path);
  if (!names.includes("oci-layout")) {
    // Refuse a folder that was named by mistake, which could be the whole of /home, or /proc.
    if (!names.some((name) => ROOT_FOLDERS.includes(name)))
      throw new GodwitError(
        "invalid",
        `${path} contains neither an image (oci-layout) nor a root file system (${ROOT_FOLDERS.join(", ")}); if it is one without those folders, import it as a tar archive`,
      );
    const { tarOfRoot } = await import("../local-tar.ts");
    return { chunks: tarOfRoot(path), totalBytes: 0 };
  }
  const { tarOfFolder } = await import("../folder-tar.ts");
  return tarOfFolder(path);
}

export async function removeImages(
  names: readonly string[],
  options: { readonly api?: string },
): Promise<void> {
  using api = await connectApi(options.api);
  const found = await lookUpAll(names, {
    kind: "image",
    hint: "'godwit image ls' lists them",
    list: async () => (await api.call("listImages", {})).images.map(({ digest: id, name }) => ({ id, name })),
    label: ({ name }) => name,
  });
  for (const name of found) {
    await api.call("removeImage", { name });
    say(`${name} removed`);
  }
}
