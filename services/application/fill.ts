/** Fills the new volumes of a plan: from this machine, or with what a container has had at their path so far. */

import { readFile, stat } from "node:fs/promises";
import { basename } from "node:path";
import { buffer } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";

import { shortName } from "../../proto/contract/full-names.ts";
import type { EarlierFiles } from "../../proto/gen/godwit/v1/api.ts";
import type { CreateVolumeRequest } from "../../proto/gen/godwit/v1/volume.ts";
import { GodwitError } from "../../shared/error.ts";
import { importVolume, packForVolume, type Source } from "../cli/upload.ts";
import { type ApiClient, messagesOf } from "../client/api-client.ts";
import type { Plan, Progress } from "./plan.ts";
import { scan } from "./source/scan.ts";
import { recordSource } from "./source/send.ts";

const LOOK_EVERY_MS = 200;

async function* exported(api: ApiClient, { container, path, volume }: EarlierFiles, signal: AbortSignal) {
  await api.findLeader();
  const call =
    volume === ""
      ? api.stub.exportPath({ nameOrId: container, path })
      : api.stub.exportVolume({ name: volume, snapshot: "" });
  for await (const { data } of messagesOf(call, signal)) yield data;
}

/** Returns undefined unless the container has written to the config that the file was so far. */
async function writtenConfig(
  api: ApiClient,
  plan: Plan,
  earlier: EarlierFiles,
  path: string,
  signal: AbortSignal,
) {
  const { value } = await api.call("readConfig", {
    project: plan.project,
    name: earlier.config,
    config: true,
  });
  const [written, local] = [await buffer(exported(api, earlier, signal)), await readFile(path)];
  if (written.equals(value) || written.equals(local)) return undefined;
  if (!local.equals(value)) {
    if (plan.options.overwrite === true) return undefined;
    throw new GodwitError(
      "refused",
      `both ${path} and ${earlier.container}:${earlier.path} have changed: make them the same with "godwit cp", or let this machine win with --overwrite`,
    );
  }
  const { gid, mode, uid } = await stat(path);
  const tar = (await import("tar-stream")).pack();
  tar.entry({ name: basename(path), mode: mode & 0o7777, uid, gid }, written);
  tar.finalize();
  return { chunks: tar as AsyncIterable<Buffer>, totalBytes: 0 } satisfies Source;
}

async function fillFromHere(
  api: ApiClient,
  plan: Plan,
  request: CreateVolumeRequest,
  earlier: EarlierFiles | undefined,
  { onStep, signal }: Progress,
): Promise<void> {
  const { name } = request;
  const { fillFrom: path, follows } =
    plan.application.volumes.find((one) => shortName(one.name) === shortName(name)) ?? {};
  if (path === undefined) throw new GodwitError("internal", `no files are known for the volume ${name}`);
  onStep?.(`filling the volume ${name} from ${path}`);
  // The next plan says so if the source cannot be listed.
  const scanned = follows === true ? await scan(path).catch(() => undefined) : undefined;
  const written = earlier && (await writtenConfig(api, plan, earlier, path, signal));
  await importVolume(api, request, written ?? (await packForVolume(path)), signal);
  if (scanned !== undefined) await recordSource(api, name, scanned.files.values());
}

/** @param undo It gets the step that starts the container again. */
async function stop(
  api: ApiClient,
  nameOrId: string,
  undo: AsyncDisposableStack,
  signal: AbortSignal,
): Promise<void> {
  const isOver = async (): Promise<boolean> => {
    const { node, state } = await api.call("inspectContainer", { nameOrId, prefix: false });
    if (state === "lost")
      throw new GodwitError("refused", `the files of ${nameOrId} are on ${node}, which is lost`);
    return ["exited", "failed", "stopped"].includes(state);
  };
  // The first failure is the one to report, and the container may have been removed by then.
  if (!(await isOver()))
    undo.defer(
      async () => void (await api.call("setDesired", { nameOrId, action: "start" }).catch(() => undefined)),
    );
  await api.call("setDesired", { nameOrId, action: "stop" });
  while (!(await isOver())) await delay(LOOK_EVERY_MS, undefined, { signal });
}

/** @param undo It gets the steps that start the containers again which were stopped for a copy. */
export async function fillVolumes(
  api: ApiClient,
  plan: Plan,
  undo: AsyncDisposableStack,
  progress: Progress,
): Promise<void> {
  const { onStep, signal } = progress;
  // These come first, because a config is gone when its container stops.
  for (const { earlier, fill } of plan.changes)
    if (fill !== undefined && earlier?.config !== "") await fillFromHere(api, plan, fill, earlier, progress);
  for (const { earlier, fill } of plan.changes) {
    if (fill === undefined || earlier?.config !== "") continue;
    onStep?.(`stopping ${earlier.container}, and copying its ${earlier.path} to the volume ${fill.name}`);
    await stop(api, earlier.container, undo, signal);
    await importVolume(api, fill, { chunks: exported(api, earlier, signal), totalBytes: 0 }, signal);
  }
}
