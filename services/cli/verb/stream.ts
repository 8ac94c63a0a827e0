/** `logs`: prints lines until there are no more. */

import type { Writable } from "node:stream";
import type { ClientReadableStream } from "@grpc/grpc-js";
import type { LogsRequest, LogsResponse } from "../../../proto/gen/godwit/v1/api.ts";
import type { ApiClient } from "../../client/api-client.ts";
import { followStream } from "../follow.ts";
import type { LogFlags } from "../log-flags.ts";
import { periodFilter } from "../log-period.ts";
import { waitInterruptibly } from "../interruptible.ts";
import { terminalFilter } from "../terminal-log.ts";
import { memoryKillsText } from "../shape/container.ts";
import { oneLine, remark } from "../../local/say.ts";
import { connectApi } from "../../local/connect.ts";

export interface LogsOptions extends LogFlags {
  readonly api?: string;
}

/** A piece of a container's output. It may end within a line. */
export interface LogOutput {
  readonly stream: "stdout" | "stderr";
  readonly bytes: Buffer;
}

export async function logs(nameOrId: string, options: LogsOptions): Promise<void> {
  using api = await connectApi(options.api);
  await api.findLeader();
  // Remarks are easiest to notice after the log. A followed log has no end, so they come first there.
  if (options.follow) await remarkKills(api, nameOrId);
  await waitInterruptibly(
    () => "",
    (signal) => printLog(readLog(api, nameOrId, options, signal), options),
  );
  if (!options.follow) await remarkKills(api, nameOrId);
}

export async function printLog(
  pieces: AsyncIterable<LogOutput>,
  { raw }: Pick<LogFlags, "raw">,
): Promise<void> {
  const filterFor = ({ isTTY }: NodeJS.WriteStream) =>
    isTTY && !raw ? terminalFilter() : (piece: Buffer) => piece;
  const filters = { stdout: filterFor(process.stdout), stderr: filterFor(process.stderr) };
  for await (const { bytes, stream } of pieces) await write(process[stream], filters[stream](bytes));
}

export const readLog = (
  api: ApiClient,
  nameOrId: string,
  flags: Omit<LogFlags, "raw">,
  signal: AbortSignal,
): AsyncGenerator<LogOutput> => readLogOf((how) => api.stub.logs({ nameOrId, ...how }), flags, signal);

/** Yields each byte of a log once, also when another scheduler has to continue the stream. */
export async function* readLogOf(
  call: (how: Omit<LogsRequest, "nameOrId">) => ClientReadableStream<LogsResponse>,
  flags: Omit<LogFlags, "raw">,
  signal: AbortSignal,
): AsyncGenerator<LogOutput> {
  const { follow, since, tail, until } = flags;
  // The API knows no period, so the lines are filtered here by their timestamps.
  const hasPeriod = since !== undefined || until !== undefined;
  const filters = hasPeriod ? { stdout: periodFilter(flags), stderr: periodFilter(flags) } : undefined;
  // Offset from which another scheduler continues, and the bytes after it that were already shown.
  let fromOffset: number | undefined;
  const shown = { stdout: 0, stderr: 0 };
  let again = { stdout: 0, stderr: 0 };
  const open = (): ClientReadableStream<LogsResponse> => {
    again = { ...shown };
    return call({ follow, tail, timestamps: flags.timestamps || hasPeriod, fromOffset });
  };
  for await (const message of followStream(open, signal)) {
    for (const stream of ["stdout", "stderr"] as const) {
      const fresh = message[stream].subarray(again[stream]);
      again[stream] -= message[stream].length - fresh.length;
      shown[stream] += fresh.length;
      const bytes = filters?.[stream](fresh) ?? fresh;
      if (bytes.length > 0) yield { stream, bytes };
    }
    if (message.nextOffset === undefined) continue;
    fromOffset = message.nextOffset;
    Object.assign(shown, again);
  }
}

/** Says on standard error if the kernel has killed processes of the container, which cannot log that themselves. */
async function remarkKills(api: ApiClient, nameOrId: string): Promise<void> {
  // The log matters more than this remark, so a failure here is ignored.
  const info = await api.call("inspectContainer", { nameOrId, prefix: true }).catch(() => undefined);
  const text = info === undefined ? undefined : memoryKillsText(info);
  if (text !== undefined) remark(oneLine(`godwit: ${text}`));
}

/** Resolves when the stream accepts more data. */
export async function write(stream: Writable, data: Buffer | string): Promise<void> {
  if (stream.write(data)) return;
  const { promise, resolve } = Promise.withResolvers<void>();
  stream.once("drain", resolve);
  await promise;
}
