/** `events`: prints what happened in the cluster. */

import type { ClientReadableStream } from "@grpc/grpc-js";
import { BulkReader } from "../../../proto/bulk-reader.ts";
import { Event, type EventFilter, GodwitService } from "../../../proto/gen/godwit/v1/api.ts";
import type { ApiClient } from "../../client/api-client.ts";
import { followStream } from "../follow.ts";
import { jsonText, type OutputFormat } from "../output.ts";
import { oneLine } from "../../local/say.ts";
import { waitInterruptibly } from "../interruptible.ts";
import { eventLine, eventRow } from "../shape/cluster.ts";
import { write } from "./stream.ts";
import { connectApi } from "../../local/connect.ts";

export interface EventsOptions {
  readonly api?: string;
  readonly output: OutputFormat;
  readonly follow: boolean;
  readonly sinceMs: number;
  readonly filter: EventFilter;
}

const decodeBatch = (bytes: Buffer): Event => Event.decode(new BulkReader(bytes));

/** Yields each event once, also when another scheduler has to continue the stream. */
export async function* batchesOf(
  api: ApiClient,
  options: Pick<EventsOptions, "filter" | "follow" | "sinceMs">,
  signal: AbortSignal,
): AsyncGenerator<Event[]> {
  const { filter, follow, sinceMs } = options;
  const last = { atMs: sinceMs, sequence: 0, shown: 0 };
  /** The number of already shown events with the last sequence number that a reopened stream will repeat. */
  let again = 0;
  const open = (): ClientReadableStream<Event> => {
    again = last.shown;
    const { path, requestSerialize } = GodwitService.events;
    const request = { follow, sinceMs: last.atMs, filter, inBatches: true };
    return api.stub.makeServerStreamRequest(path, requestSerialize, decodeBatch, request);
  };
  const isNew = ({ atMs, gap, sequence }: Event): boolean => {
    if (sequence < last.sequence) return false;
    if (sequence === last.sequence && again > 0) {
      again -= 1;
      // A gap in place of a repeated event is still shown, because it may cover unseen events too.
      return gap?.events !== undefined;
    }
    last.shown = sequence === last.sequence ? last.shown + 1 : 1;
    last.atMs = atMs;
    last.sequence = sequence;
    return true;
  };
  for await (const { batch } of followStream(open, signal)) yield batch?.events.filter(isNew) ?? [];
}

/** Prints events as lines. As JSON they are one array, or one document a line with --follow. */
export async function events(options: EventsOptions): Promise<void> {
  using api = await connectApi(options.api);
  await api.findLeader();
  const isJson = options.output === "json";
  const isArray = isJson && !options.follow;
  const lineOf = (event: Event): string => (isJson ? jsonText(eventRow(event)) : oneLine(eventLine(event)));
  // The array is printed at the end, so that a failure leaves no half of a document.
  const parts: string[] = [];
  await waitInterruptibly(
    () => "",
    async (signal) => {
      for await (const batch of batchesOf(api, options, signal)) {
        if (batch.length === 0) continue;
        if (isArray) parts.push(jsonText(batch.map(eventRow), 2).slice("[\n".length, -"\n]".length));
        else await write(process.stdout, `${batch.map(lineOf).join("\n")}\n`);
      }
    },
  );
  if (!isArray) return;
  for (const [at, part] of parts.entries()) await write(process.stdout, `${at === 0 ? "[" : ","}\n${part}`);
  await write(process.stdout, parts.length === 0 ? "[]\n" : "\n]\n");
}
