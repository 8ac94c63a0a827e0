/** Checks that every write that a host still has is in a volume, or in a copy that `kept ls` shows. */

import type { KeptInfo } from "../../../proto/gen/godwit/v1/kept.ts";
import type { SimCluster } from "../cluster.ts";
import { dataReferee } from "../context.ts";
import { contentsOf, covers } from "./disks.ts";
import { apiOf } from "./requests.ts";

const ATTEMPTS = 120;

/** A host that has come back may wait for its old lease to end, and the leader for its report. So this asks for a while. */
export async function checkNothingHidden(cluster: SimCluster): Promise<void> {
  const { world } = cluster;
  const last: { fault: string | undefined } = { fault: "no leader lists the kept files" };
  for (let attempt = 0; attempt < ATTEMPTS && last.fault !== undefined; attempt += 1) {
    const { leader } = cluster;
    world.after(0, leader?.process, () => {
      if (leader?.running === undefined) return;
      void apiOf(leader.running)
        .kept.list()
        .then(({ copies, silent }) => {
          last.fault =
            silent.length > 0
              ? `the list of kept files is never whole: ${silent.join("; ")}`
              : hiddenBy(cluster, copies);
        });
    });
    await world.runUntil(world.nowMs + 1_000);
    if (world.violation !== undefined) return;
  }
  if (last.fault !== undefined) world.violated(last.fault);
}

function hiddenBy({ machines, referee }: SimCluster, copies: readonly KeptInfo[]): string | undefined {
  const shown = new Set([
    ...copies.map(({ copy, node }) => `${node} ${copy?.id}`),
    ...Object.values(referee.state.volumes).flatMap(({ id, node, replicaNode }) => [
      `${node} ${id}`,
      `${replicaNode} ${id}`,
    ]),
  ]);
  const all = machines.flatMap(({ name: node, volumes }) =>
    [...volumes.folders].map(([name, { fileSystem }]) => ({
      place: `${node} ${name.replace(".replaced-", "-")}`,
      contents: fileSystem === undefined ? [] : contentsOf(fileSystem),
    })),
  );
  const visible = all.flatMap(({ contents, place }) => (shown.has(place) ? contents : []));
  for (const { contents, place } of all) {
    const hidden = contents.find(
      (one) => dataReferee().isNeeded(one) && !visible.some((other) => covers(other, one)),
    );
    if (hidden !== undefined) return `only ${place} has write ${hidden.id}, and no command shows it`;
  }
  return undefined;
}
