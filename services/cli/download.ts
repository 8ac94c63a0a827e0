/** Writes an archive from the API to a file or to standard output. */

import { createWriteStream, statSync } from "node:fs";
import { rename, rm } from "node:fs/promises";
import { pipeline } from "node:stream/promises";
import { getSystemErrorMessage } from "node:util";
import type { ClientReadableStream } from "@grpc/grpc-js";
import { GodwitError } from "../../shared/error.ts";
import type { ApiClient } from "../client/api-client.ts";
import { startProgress } from "../local/progress.ts";
import { formatBytes } from "../../shared/text/quantity.ts";
import { remark, say } from "../local/say.ts";
import { waitInterruptibly } from "./interruptible.ts";
import { connectApi } from "../local/connect.ts";

interface Piece {
  readonly data: Buffer;
  readonly notices?: readonly string[];
}

export async function download(
  name: string,
  path: string,
  options: { readonly api?: string },
  begin: (stub: ApiClient["stub"]) => ClientReadableStream<Piece>,
): Promise<void> {
  if (path === "-" && process.stdout.isTTY)
    throw new GodwitError("invalid", "standard output is a terminal; redirect it, or name a file");
  if (path !== "-" && statSync(path, { throwIfNoEntry: false })?.isFile() === false)
    throw new GodwitError("invalid", `${path} is not a file; name one, or - for standard output`);
  using api = await connectApi(options.api);
  await api.findLeader();
  let bytes = 0;
  async function* archive(): AsyncGenerator<Buffer> {
    using progress = await startProgress();
    const call = begin(api.stub);
    try {
      for await (const { data, notices = [] } of call as AsyncIterable<Piece>) {
        for (const notice of notices) remark(notice);
        progress.update((bytes += data.length), 0, name);
        yield data;
      }
    } finally {
      call.cancel();
    }
  }
  if (path === "-") return await pipeline(archive, process.stdout, { end: false });
  // Write to a temporary file, so that a failed export does not destroy an earlier one of the same name.
  const partial = `${path}.${process.pid}.part`;
  try {
    await waitInterruptibly(
      () => "nothing was exported",
      (signal) =>
        pipeline(archive, createWriteStream(partial, { flags: "wx", mode: 0o600, flush: true }), { signal }),
    );
    await rename(partial, path);
  } catch (cause) {
    const { errno } = cause as NodeJS.ErrnoException;
    if (errno === undefined) throw cause;
    throw new GodwitError("invalid", `cannot write ${path}: ${getSystemErrorMessage(errno)}`, { cause });
  } finally {
    await rm(partial, { force: true });
  }
  say(`${name} exported to ${path}: ${formatBytes(bytes)}`);
}
