/** Handles the API's call that makes an image of a container. */

import type { NatsConnection } from "@nats-io/transport-node";
import { ownImageName } from "../access/own-names.ts";
import { GodwitError } from "../../../shared/error.ts";
import { projectOfSpec } from "../../../proto/contract/rights.ts";
import { CommitProgress, type CommitRequest } from "../../../proto/gen/godwit/v1/commit.ts";
import { ContainerSpec, type Image } from "../../../proto/gen/godwit/v1/spec.ts";
import { imageOf, type Scheduler } from "../../../scheduler/mod.ts";
import { findContainer } from "../find.ts";
import type { ProjectImports } from "../image/project-imports.ts";
import { fetchLayer } from "../session/layer.ts";
import { ticksUntil } from "../ticks.ts";

/** Finds a container whose files its node can hand out, with its image. */
export function findCommittable(
  scheduler: Scheduler,
  nameOrId: string,
): { id: string; node: string; spec: ContainerSpec; base: Image } {
  const state = scheduler.state();
  const { allocation, id, spec } = findContainer(state, nameOrId);
  const found = spec && imageOf({ state }, spec);
  if (allocation === undefined || found === undefined)
    throw new GodwitError("refused", `${spec?.name} has not run yet, and has no files`);
  const { node } = allocation;
  return {
    id,
    node,
    spec: ContainerSpec.fromPartial(spec as ContainerSpec),
    base: structuredClone(found) as Image,
  };
}

/** @param snapshot gives the container's volumes a volume snapshot of this name, taken at the same moment */
export async function* commitContainer(
  {
    connection,
    scheduler,
    imports,
  }: { connection: NatsConnection; scheduler: Scheduler; imports: ProjectImports },
  request: CommitRequest,
  signal: AbortSignal,
  snapshot = "",
): AsyncGenerator<CommitProgress> {
  const { base, id, node, spec } = findCommittable(scheduler, request.nameOrId);
  const name = snapshot === "" ? ownImageName(request.image, projectOfSpec(spec)) : request.image;
  const progress = CommitProgress.create();
  async function* layer(): AsyncGenerator<Buffer> {
    for await (const { blackoutMs, data } of fetchLayer(connection, node, { containerId: id, snapshot })) {
      progress.bytes += data.length;
      progress.blackoutMs = blackoutMs;
      yield data;
    }
  }
  // A host is trusted no more than a user's archive, so its layer goes through the same checks.
  const header = { name, format: "tar", config: request.config, base };
  const importing = imports.import(projectOfSpec(spec), header, layer(), signal);
  for await (const _ of ticksUntil(importing)) yield { ...progress };
  yield { ...progress, ...(await importing) };
}
