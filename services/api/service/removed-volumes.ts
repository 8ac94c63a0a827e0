/** Tells the nodes what to do with their copies of a volume that was removed. A node that is not told keeps its copy. */

import type { NatsConnection } from "@nats-io/transport-node";
import { messageOf } from "../../../shared/error.ts";
import { MigrationState, NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import { RemoveVolumeResponse, type Volume } from "../../../proto/gen/godwit/v1/volume.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";
import { askAboutVolume } from "../session/volume-question.ts";

interface Means {
  readonly scheduler: Scheduler;
  readonly connection: NatsConnection;
}

/** Lists the nodes that may have a copy, those with the newest first. */
const holdersOf = ({ scheduler }: Means, { formerNodes, node, replicaNode }: Volume): string[] =>
  [node, replicaNode, ...formerNodes].filter((one) => scheduler.state().nodes[one] !== undefined);

const tell = ({ connection }: Means, node: string, volumeId: string, what: "erase" | "eraseSpare" | "keep") =>
  askAboutVolume(connection, node, { volumeId, action: { $case: what, value: true } });

/** The target of an aborted move keeps what it has got of a volume, but the volume does not name that node. */
function abortedTargets({ scheduler }: Means): Set<string> {
  const { migrations, nodes } = scheduler.state();
  return new Set(
    Object.values(migrations).flatMap(({ state, to }) =>
      state === MigrationState.ABORTED && nodes[to]?.state === NodeState.READY ? to : [],
    ),
  );
}

export async function eraseCopies(means: Means, volume: Volume): Promise<RemoveVolumeResponse> {
  const holders = holdersOf(means, volume);
  // Most of these have no copy, so their failures are no news. One that stays is listed as kept, and expires.
  const others = Promise.allSettled(
    [...abortedTargets(means).difference(new Set(holders))].map((node) =>
      tell(means, node, volume.id, "erase"),
    ),
  );
  const notices = await Promise.all(
    holders.map((node) =>
      tell(means, node, volume.id, "erase").then(
        () => [],
        (error: unknown) => [`${node} deletes its copy later, because ${messageOf(error)}`],
      ),
    ),
  );
  await others;
  return RemoveVolumeResponse.create({ notices: notices.flat() });
}

/** The other copies are deleted only if the volume's own node has kept its files. */
export async function keepOneCopy(means: Means, volume: Volume): Promise<RemoveVolumeResponse> {
  const { scheduler } = means;
  const response = RemoveVolumeResponse.create({ keepSeconds: scheduler.kept.keepSeconds });
  const holders = holdersOf(means, volume);
  for (const node of holders) {
    const { state } = scheduler.state().nodes[node] ?? {};
    try {
      if (state !== NodeState.READY) throw new Error("it is lost");
      if ((await tell(means, node, volume.id, "keep")).keptCopy === "") continue;
    } catch (error) {
      response.notices.push(
        `${node} keeps any copy that it has, and lists it later, because ${messageOf(error)}`,
      );
      continue;
    }
    const spare = node === volume.node ? holders.filter((other) => other !== node) : [];
    // A spare copy that stays now expires like a kept one.
    await Promise.allSettled(spare.map((other) => tell(means, other, volume.id, "eraseSpare")));
    return { ...response, keptCopy: volume.id };
  }
  return response;
}
