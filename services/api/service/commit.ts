/** Handles the API's call that makes an image of a container. */

import { setTimeout as delay } from "node:timers/promises";
import type { NatsConnection } from "@nats-io/transport-node";
import { GodwitError } from "../../../proto/contract/error.ts";
import { Feature } from "../../../proto/contract/sandbox.ts";
import { CommitProgress, type CommitRequest } from "../../../proto/gen/godwit/v1/commit.ts";
import type { Image } from "../../../proto/gen/godwit/v1/spec.ts";
import { imageOf, type Scheduler } from "../../../scheduler/mod.ts";
import { findContainer } from "../find.ts";
import { importImage, type ImportSettings } from "../image/import.ts";
import { fetchLayer } from "../session/layer.ts";

const PROGRESS_MS = 250;

export async function* commitContainer(
  {
    connection,
    scheduler,
    settings,
  }: { connection: NatsConnection; scheduler: Scheduler; settings: ImportSettings },
  request: CommitRequest,
  signal: AbortSignal,
): AsyncGenerator<CommitProgress> {
  const state = scheduler.state();
  const { allocation, id, spec } = findContainer(state, request.nameOrId);
  const found = spec && imageOf({ state }, spec);
  if (allocation === undefined || found === undefined)
    throw new GodwitError("refused", `${request.nameOrId} has not run yet, and has no files`);
  const { node } = allocation;
  if (state.nodes[node]?.info?.features.includes(Feature.sandbox) !== true)
    throw new GodwitError(
      "refused",
      `the agent of ${node} is too old for this; upgrade it, or move the container`,
    );

  const progress = CommitProgress.create();
  async function* layer(): AsyncGenerator<Buffer> {
    for await (const { blackoutMs, data } of fetchLayer(connection, node, { containerId: id })) {
      progress.bytes += data.length;
      progress.blackoutMs = blackoutMs;
      yield data;
    }
  }
  // A host is trusted no more than a user's archive, so its layer goes through the same checks.
  const header = {
    name: request.image,
    format: "tar",
    config: request.config,
    base: structuredClone(found) as Image,
  };
  const importing = importImage(settings, header, layer(), (image) => scheduler.addImage(image), signal);
  for (let result; result === undefined;) {
    result = await Promise.race([importing, delay(PROGRESS_MS)]);
    yield { ...progress, ...result };
  }
}
