/** Serves the API's requests for the files of containers that are committed, and of volumes that are exported. */

import { mkdirSync } from "node:fs";

import type { Msg } from "@nats-io/transport-node";

import { GodwitError } from "../../shared/error.ts";
import { layerSubject } from "../../proto/contract/subjects.ts";
import { projectOfSpec } from "../../proto/contract/rights.ts";
import { tenantOf } from "../../proto/contract/tenant.ts";
import { hasSharedVolume } from "../../proto/contract/volumes.ts";
import { LayerAnswer, LayerQuestion } from "../../proto/gen/godwit/v1/commit.ts";
import { VolumeRole } from "../../proto/gen/godwit/v1/volume.ts";
import type { VolumeHost } from "../volumes/volume-host.ts";
import { unmountAndRemove } from "../native/remove-tree.ts";
import type { RuntimeHost } from "../runtime/runtime-host.ts";
import { volumesOf } from "../volumes/moving-volumes.ts";
import { lendLayer } from "../runtime/mounts/root-volume.ts";
import { type PreparedSnapshot, prepareSnapshot } from "../volumes/taking.ts";
import { checkNewSnapshot } from "../volumes/user-snapshots.ts";
import { tarOfVolume } from "../volumes/volume-tar.ts";
import { type Committable, committedLayer, inLayerPieces } from "./committed-layer.ts";
import { LayerSessions } from "./layer-sessions.ts";
import { exportPath } from "./path-export.ts";

export function serveLayers(
  host: VolumeHost & Pick<RuntimeHost, "images">,
  find: (containerId: string) => Committable | undefined,
  isTenant: (project: string | undefined) => boolean,
): AsyncDisposable {
  const { config, connection, logger } = host;
  const folder = `${config.dataDir}/snapshots`;
  const warn = (error: unknown): void => logger.warn({ err: error }, "could not finish a commit");
  // Remove the leftovers of an agent that died during a commit. Startup does not wait for this.
  const emptied = unmountAndRemove(folder).catch(warn);
  const stack = new AsyncDisposableStack();
  const sessions = stack.use(
    new LayerSessions(async function* ({ containerId, path, session, snapshot, volumeId }, signal) {
      if (volumeId !== "")
        return yield* inLayerPieces(
          tarOfVolume(host.volumes.find({ id: volumeId }, VolumeRole.HOME), snapshot, signal),
        );
      await emptied;
      const container = find(containerId);
      if (container === undefined)
        throw new GodwitError("not-found", `${config.node} does not have the container's files`);
      mkdirSync(folder, { recursive: true, mode: 0o700 });
      if (path !== "") return yield* exportPath(host, container, path, `${folder}/${session}`, signal);
      const volumes = snapshot === "" ? [] : volumesOf(host, container.record.spec, VolumeRole.HOME);
      for (const volume of volumes) await volume.change(() => checkNewSnapshot(volume, snapshot));
      await using prepared = new AsyncDisposableStack();
      const snapshots: PreparedSnapshot[] = [];
      for (const volume of volumes) {
        // Flushing cached writes takes longer than the volume snapshot itself, and needs no freeze.
        await volume.files.sync();
        snapshots.push(prepared.use(await prepareSnapshot(volume)));
      }
      const takeAll = async (): Promise<void> => {
        for (const one of snapshots) await one.take("user", snapshot);
      };
      // Other containers may write to the volumes. They can keep running only during a single atomic snapshot.
      const needsOthers = volumes.length > 1 || volumes.some(({ files }) => !files.isAtomic);
      const names =
        needsOthers && hasSharedVolume(container.record.spec) ? volumes.map(({ order }) => order.name) : [];
      const whileFrozen = (): Promise<void> =>
        names.length === 0 ? takeAll() : host.volumes.whileStill(names, takeAll, containerId);
      // In a container snapshot, a layer that is in a volume is saved with that volume, and the image gets an empty one.
      await using lent = snapshot === "" ? await lendLayer(host, container.record.spec) : undefined;
      const { upper } = lent ?? container;
      yield* committedLayer({ ...container, upper, logger }, `${folder}/${session}`, signal, whileFrozen);
    }, warn),
  );
  const ask = async (question: LayerQuestion): Promise<Partial<LayerAnswer>> => {
    const { close, containerId, piece, volumeId } = question;
    if (close || piece > 0) return await sessions.answer(question);
    if (volumeId === "") return await sessions.answer(question, tenantOf(find(containerId)?.record.spec));
    const project = projectOfSpec(host.volumes.find({ id: volumeId }, VolumeRole.HOME).order);
    return await sessions.answer(question, isTenant(project) ? project : undefined);
  };
  const serve = async (message: Msg): Promise<void> => {
    const answer = await ask(LayerQuestion.decode(message.data)).catch((error: unknown) => {
      const failure = GodwitError.from(error);
      return { error: failure.message, errorCode: failure.code };
    });
    message.respond(LayerAnswer.encode(LayerAnswer.fromPartial(answer)).finish());
  };
  const subscription = connection.subscribe(layerSubject(config.node), {
    callback: (error, message) => (error === null ? void serve(message).catch(warn) : warn(error)),
  });
  stack.defer(() => subscription.unsubscribe());
  return stack;
}
