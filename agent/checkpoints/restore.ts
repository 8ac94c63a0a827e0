/** Restores a container from a checkpoint that this host keeps. */

import { GodwitError } from "../../shared/error.ts";
import type { RestoreOrder } from "../../proto/gen/godwit/v1/checkpoint.ts";
import { LazyPages } from "../pager/lazy-pages.ts";
import { receiveStream } from "../migration/target/receive-stream.ts";
import { beginReceiving, segmentsOf } from "../migration/target/reception.ts";
import { restoreDump } from "../migration/target/restore.ts";
import type { TargetInputs } from "../migration/target/restore-job.ts";
import { RestorePlace } from "../migration/target/restore-place.ts";
import type { InitProcess } from "../model/record.ts";
import { readChain } from "./chain.ts";
import type { CheckpointHost } from "./checkpoint-host.ts";

/**
 * Restores the container as the target of a move does, but from files. Its TCP connections of that time are
 * closed: their other ends have gone on without it.
 */
export async function restoreFromCheckpoint(
  inputs: TargetInputs & { readonly host: CheckpointHost },
  order: RestoreOrder,
): Promise<InitProcess> {
  const { host, record, runtime, signal } = inputs;
  const files = [...order.base, { id: order.checkpointId, key: order.key }].map(({ id, key }) => {
    const path = host.checkpoints.path(id);
    if (path !== undefined) return { path, key };
    const what = id === order.checkpointId ? "" : `, and ${order.checkpointId} builds upon it`;
    throw new GodwitError("not-found", `checkpoint ${id} is not kept on this host${what}`);
  });
  await beginReceiving(inputs);
  await using place = await RestorePlace.prepare(host, runtime, record, signal);
  using lazyPages = new LazyPages(runtime.paths.images);
  using segments = segmentsOf(inputs, () => place);
  const taken = await receiveStream(
    { record, runtime, lazyPages, held: undefined, isPostcopy: false, segments },
    readChain(files),
    signal,
  );
  return await restoreDump({ ...inputs, place, received: taken, origin: { kind: "checkpoint" } });
}
