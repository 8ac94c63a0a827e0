/** `logs` and `events`: print lines until there are no more. */

import type { Writable } from "node:stream";
import type { ClientReadableStream } from "@grpc/grpc-js";
import type { Event, LogsResponse } from "../../../proto/gen/godwit/v1/api.ts";
import type { ApiClient } from "../../client/api-client.ts";
import { followStream } from "../follow.ts";
import { jsonText, printJson, type OutputFormat } from "../output.ts";
import { connectApi, waitInterruptibly } from "../session.ts";
import { terminalFilter } from "../terminal-log.ts";
import { eventLine, eventRow } from "../shape/cluster.ts";
import { memoryKillsText } from "../shape/container.ts";
import { oneLine, remark } from "../say.ts";

export interface LogsOptions {
  readonly api?: string;
  readonly follow: boolean;
  /** Number of last lines to show; a negative number means all. */
  readonly tail: number;
  readonly timestamps: boolean;
  readonly raw: boolean;
}

export async function logs(nameOrId: string, options: LogsOptions): Promise<void> {
  using api = await connectApi(options.api);
  await api.findLeader();
  const { follow, tail, timestamps } = options;
  const filterFor = ({ isTTY }: NodeJS.WriteStream) =>
    isTTY && !options.raw ? terminalFilter() : (piece: Buffer) => piece;
  const filters = { stdout: filterFor(process.stdout), stderr: filterFor(process.stderr) };
  // Remarks are easiest to notice after the log. A followed log has no end, so they come first there.
  if (follow) await remarkKills(api, nameOrId);
  await waitInterruptibly(
    () => "",
    async (signal) => {
      // Offset from which another scheduler continues, and the bytes after it that were already shown.
      let fromOffset: number | undefined;
      const shown = { stdout: 0, stderr: 0 };
      let again = { stdout: 0, stderr: 0 };
      const open = (): ClientReadableStream<LogsResponse> => {
        again = { ...shown };
        return api.stub.logs({
          ...{ nameOrId, follow, tail, timestamps },
          ...(fromOffset === undefined ? {} : { fromOffset }),
        });
      };
      for await (const message of followStream(open, signal)) {
        for (const name of ["stdout", "stderr"] as const) {
          const fresh = message[name].subarray(again[name]);
          again[name] -= message[name].length - fresh.length;
          shown[name] += fresh.length;
          if (fresh.length > 0) await write(process[name], filters[name](fresh));
        }
        if (message.nextOffset === undefined) continue;
        fromOffset = message.nextOffset;
        Object.assign(shown, again);
      }
    },
  );
  if (!follow) await remarkKills(api, nameOrId);
}

/** Says on standard error if the kernel has killed processes of the container, which cannot log that themselves. */
async function remarkKills(api: ApiClient, nameOrId: string): Promise<void> {
  // The log matters more than this remark, so a failure here is ignored.
  const info = await api.call("inspectContainer", { nameOrId, prefix: true }).catch(() => undefined);
  const text = info === undefined ? undefined : memoryKillsText(info);
  if (text !== undefined) remark(oneLine(`godwit: ${text}`));
}

export interface EventsOptions {
  readonly api?: string;
  readonly output: OutputFormat;
  readonly follow: boolean;
  readonly sinceMs: number;
}

/** Prints events as lines. As JSON they are one array, or one document a line with --follow. */
export async function events(options: EventsOptions): Promise<void> {
  using api = await connectApi(options.api);
  await api.findLeader();
  const { follow, sinceMs } = options;
  const all: unknown[] = [];
  // The last event shown. Another scheduler continues from its time.
  let last = { atMs: sinceMs, sequence: 0, shown: 0 };
  await waitInterruptibly(
    () => "",
    async (signal) => {
      /**
       * Number of events with the last sequence number that will be repeated after the stream was reopened.
       */
      let again = 0;
      const open = (): ClientReadableStream<Event> => {
        again = last.shown;
        return api.stub.events({ follow, sinceMs: last.atMs });
      };
      for await (const event of followStream(open, signal)) {
        const { atMs, sequence } = event;
        if (sequence < last.sequence) continue;
        if (sequence === last.sequence && again > 0) {
          again -= 1;
          continue;
        }
        last = { atMs, sequence, shown: sequence === last.sequence ? last.shown + 1 : 1 };
        if (options.output !== "json") await write(process.stdout, `${oneLine(eventLine(event))}\n`);
        else if (follow) await write(process.stdout, `${jsonText(eventRow(event))}\n`);
        else all.push(eventRow(event));
      }
    },
  );
  if (options.output === "json" && !follow) printJson(all);
}

/** Resolves when the stream accepts more data. */
export async function write(stream: Writable, data: Buffer | string): Promise<void> {
  if (stream.write(data)) return;
  const { promise, resolve } = Promise.withResolvers<void>();
  stream.once("drain", resolve);
  await promise;
}
