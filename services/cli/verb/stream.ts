/** `logs`: prints lines until there are no more. */

import type { Writable } from "node:stream";
import type { ClientReadableStream } from "@grpc/grpc-js";
import type { LogsResponse } from "../../../proto/gen/godwit/v1/api.ts";
import type { ApiClient } from "../../client/api-client.ts";
import { followStream } from "../follow.ts";
import { connectApi, waitInterruptibly } from "../session.ts";
import { terminalFilter } from "../terminal-log.ts";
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

/** Resolves when the stream accepts more data. */
export async function write(stream: Writable, data: Buffer | string): Promise<void> {
  if (stream.write(data)) return;
  const { promise, resolve } = Promise.withResolvers<void>();
  stream.once("drain", resolve);
  await promise;
}
