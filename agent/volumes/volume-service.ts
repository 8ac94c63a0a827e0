/** Answers the API's questions about this host's volumes. */

import type { Msg } from "@nats-io/transport-node";

import { GodwitError } from "../../shared/error.ts";
import { volumeSubject } from "../../proto/contract/subjects.ts";
import { fileSystemOf } from "../../proto/contract/volumes.ts";
import type { FileEdits } from "../../proto/gen/godwit/v1/source.ts";
import { VolumeAnswer, VolumeQuestion, VolumeRole } from "../../proto/gen/godwit/v1/volume.ts";
import type { VolumeHost } from "./volume-host.ts";
import { withDeadline } from "../../shared/async/deadline.ts";
import { editFiles, inspectFiles } from "./edit-files.ts";
import type { LocalVolume } from "./local-volume.ts";
import { dropSnapshot, listSnapshots, restoreSnapshot, takeUserSnapshot } from "./user-snapshots.ts";
import { TarImport } from "./volume-tar.ts";

/** After this time, a question is answered with "pending", so that the API knows that the agent is alive. */
const ANSWER_MS = 2_000;
/** An answer that nobody has fetched is kept this long. */
const KEPT_MS = 60_000;

async function edit(volume: LocalVolume, edits: FileEdits): Promise<void> {
  const checkAtRest = (): void => {
    const { migrationId, moveId, name, role } = volume.order;
    if (migrationId + moveId !== "" || role !== VolumeRole.HOME)
      throw new GodwitError("refused", `the volume ${name} is being moved: try again after the move`);
  };
  checkAtRest();
  volume.note({ isUnused: false });
  await editFiles(volume.files.live, edits);
  await volume.files.sync();
  // A move that has begun meanwhile may lack the edits.
  checkAtRest();
}

/** `volume` is the volume's name in both methods. */
interface Sleepers {
  hasSleeper(volume: string): boolean;
  /** Runs `work` when no sleeper depends on the volume's files. */
  edit(volume: string, signal: AbortSignal, work: () => Promise<void>): Promise<void>;
}

export function serveVolumes(
  { config, connection, logger, volumes }: VolumeHost,
  sleepers: Sleepers,
): Disposable {
  const stop = new AbortController();
  const imports = new WeakMap<LocalVolume, TarImport>();
  const answers = new Map<string, Promise<Partial<VolumeAnswer>>>();

  async function act({ action, volumeId: id }: VolumeQuestion): Promise<Partial<VolumeAnswer>> {
    if (action?.$case === "erase" || action?.$case === "eraseSpare" || action?.$case === "keep") {
      volumes.checkGone(id);
      return { keptCopy: await volumes.kept.removed(id, action.$case) };
    }
    let dropped: string[] = [];
    const volume = volumes.find({ id }, VolumeRole.HOME);
    if (action !== undefined && volume.order.moveId !== "")
      throw new GodwitError(
        "refused",
        `the volume ${volume.order.name} is being moved: try again after the move`,
      );
    if (["restore", "convert"].includes(action?.$case ?? "") && sleepers.hasSleeper(volume.order.name))
      throw new GodwitError(
        "refused",
        `the volume ${volume.order.name} is in use by a sleeping container; stop that first`,
      );
    switch (action?.$case) {
      case "unpack": {
        if (!volume.order.mayMake) throw new GodwitError("refused", "only a new volume can be imported");
        const running = imports.get(volume) ?? new TarImport(volume);
        imports.set(volume, running);
        await running.take(action.value);
        return {};
      }
      case "inspect": {
        // Large files take long to read, and must not hold up the replica meanwhile.
        const live = await volume.change(() => volume.files.live);
        return { files: await inspectFiles(live, action.value.files) };
      }
      case "edit":
        await sleepers.edit(volume.order.name, stop.signal, () =>
          volume.change(() => edit(volume, action.value)),
        );
        return {};
      case "take":
        await takeUserSnapshot(volume, action.value);
        break;
      case "restore":
        dropped = await restoreSnapshot(volume, action.value, stop.signal);
        break;
      case "convert":
        await volume.convert(fileSystemOf({ fileSystem: action.value }), stop.signal);
        break;
      case "drop":
        await dropSnapshot(volume, action.value, stop.signal);
    }
    return await volume.change(() => ({
      usedBytes: volume.usedBytes(),
      snapshots: listSnapshots(volume),
      dropped,
      fileSystem: volume.fileSystem,
    }));
  }

  function begin(question: VolumeQuestion): Promise<Partial<VolumeAnswer>> {
    const answer = act(question).catch((error: unknown) => {
      const { code, message } = GodwitError.from(error);
      return { error: message, errorCode: code };
    });
    const { id } = question;
    answers.set(id, answer);
    void answer.then(() => setTimeout(() => answers.delete(id), KEPT_MS).unref());
    return answer;
  }

  async function serve(message: Msg): Promise<void> {
    const question = VolumeQuestion.decode(message.data);
    const answer = await withDeadline(answers.get(question.id) ?? begin(question), ANSWER_MS);
    message.respond(VolumeAnswer.encode(VolumeAnswer.fromPartial(answer ?? { pending: true })).finish());
  }

  const warn = (error: unknown): void =>
    logger.warn({ err: error }, "could not answer a request about a volume");
  const subscription = connection.subscribe(volumeSubject(config.node), {
    callback: (error, message) => (error === null ? void serve(message).catch(warn) : warn(error)),
  });
  return {
    [Symbol.dispose]: () => {
      subscription.unsubscribe();
      stop.abort(new GodwitError("cancelled", "the agent is stopping"));
    },
  };
}
