/** Fills the new volumes of a plan: from this machine, or with what a container has had at their path so far. */

import { readFile, stat } from "node:fs/promises";
import { basename } from "node:path";
import { buffer } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";

import { shortName } from "../../proto/contract/full-names.ts";
import type { EarlierFiles } from "../../proto/gen/godwit/v1/api.ts";
import type { CreateVolumeRequest } from "../../proto/gen/godwit/v1/volume.ts";
import { GodwitError, messageOf } from "../../shared/error.ts";
import { tarOfFile } from "../../shared/tar/write.ts";
import { importVolume, packForVolume, type Source } from "../local/upload.ts";
import { type ApiClient, messagesOf } from "../client/api-client.ts";
import { GRPC, isCallFailure } from "../client/call-failure.ts";
import type { Plan, Progress } from "./plan.ts";
import { scan } from "./source/scan.ts";
import { recordSource } from "./source/send.ts";

const LOOK_EVERY_MS = 200;

const isNotFound = (error: unknown): boolean => isCallFailure(error) && error.code === GRPC.notFound;

async function* exported(api: ApiClient, { container, path, volume }: EarlierFiles, signal: AbortSignal) {
  await api.findLeader();
  const call =
    volume === ""
      ? api.stub.exportPath({ nameOrId: container, path })
      : api.stub.exportVolume({ name: volume, snapshot: "" });
  for await (const { data } of messagesOf(call, signal)) yield data;
}

async function stateOf(api: ApiClient, nameOrId: string): Promise<string> {
  const { node, state } = await api.call("inspectContainer", { nameOrId, prefix: false });
  if (state === "lost")
    throw new GodwitError("refused", `the files of ${nameOrId} are on ${node}, which is lost`);
  return state;
}

/** Reads a config file from its container. Returns undefined if an earlier stop of the container has discarded it. */
async function contentOf(api: ApiClient, config: EarlierFiles, { onStep, signal }: Progress) {
  const { container: nameOrId, path } = config;
  if ((await stateOf(api, nameOrId)) === "asleep") {
    onStep?.(`waking ${nameOrId}, to read its ${path}`);
    await api.call("setDesired", { nameOrId, action: "start" });
    while ((await stateOf(api, nameOrId)) === "asleep") await delay(LOOK_EVERY_MS, undefined, { signal });
  }
  return await buffer(exported(api, config, signal)).catch((error: unknown) => {
    if (isNotFound(error)) return undefined;
    throw error;
  });
}

/** For a file that was mounted as a config so far, returns the containers' edited version; undefined if the local file wins. */
async function writtenConfig(
  api: ApiClient,
  { options, project }: Plan,
  path: string,
  contents: ReadonlyMap<EarlierFiles, Buffer>,
): Promise<Buffer | undefined> {
  const local = await readFile(path);
  const changed = new Map<string, Buffer>();
  for (const [earlier, content] of contents) {
    const { value } = await api.call("readConfig", { project, name: earlier.config, config: true });
    if (!local.equals(value)) changed.set(path, local);
    if (!content.equals(value)) changed.set(`${earlier.container}:${earlier.path}`, content);
  }
  const [[place, written] = [path, local], ...others] = changed;
  const [other] = others.find(([, content]) => !content.equals(written)) ?? [];
  if (other === undefined) return written.equals(local) ? undefined : written;
  if (options.overwrite === true) return undefined;
  throw new GodwitError(
    "refused",
    `both ${place} and ${other} have changed: make them the same with "godwit cp", or let this machine win with --overwrite`,
  );
}

async function packAs(path: string, content: Buffer): Promise<Source> {
  const { gid, mode, uid } = await stat(path);
  const mtimeNs = BigInt(Date.now()) * 1_000_000n;
  return { chunks: tarOfFile(basename(path), content, { mode, uid, gid, mtimeNs }), totalBytes: 0 };
}

function sourceOf({ application }: Plan, { name }: CreateVolumeRequest) {
  const { fillFrom: path, follows } =
    application.volumes.find((one) => shortName(one.name) === shortName(name)) ?? {};
  if (path === undefined) throw new GodwitError("internal", `no files are known for the volume ${name}`);
  return { path, follows };
}

/** @param written Replaces the content of a source that is a single file. */
async function fillFromHere(
  api: ApiClient,
  plan: Plan,
  request: CreateVolumeRequest,
  { onStep, signal }: Progress,
  written?: Buffer,
): Promise<void> {
  const { follows, path } = sourceOf(plan, request);
  onStep?.(`filling the volume ${request.name} from ${path}`);
  const scanned = follows === true ? await scan(path).catch(messageOf) : undefined;
  await importVolume(api, request, await (written ? packAs(path, written) : packForVolume(path)), signal);
  if (typeof scanned === "string")
    onStep?.(`changes of ${path} will not reach the volume ${request.name}: ${scanned}`);
  else if (scanned !== undefined) await recordSource(api, request.name, scanned.files.values(), onStep);
}

/** Remembers the containers that were stopped for a copy. */
export class Stops {
  readonly #api: ApiClient;
  readonly #names = new Set<string>();

  private constructor(api: ApiClient) {
    this.#api = api;
  }

  /** If `work` fails, its error also names the containers that could not be started again. */
  static async undoneOnFailure<T>(
    api: ApiClient,
    { onStep, signal }: Progress,
    work: (stops: Stops) => Promise<T>,
  ): Promise<T> {
    const stops = new Stops(api);
    try {
      return await work(stops);
    } catch (cause) {
      const failures = await stops.#undo();
      if (failures.length === 0) throw cause;
      // An interrupted command prints no error.
      if (signal.aborted) for (const failure of failures) onStep?.(failure);
      throw new GodwitError("unavailable", [messageOf(cause), ...failures].join("; "), { cause });
    }
  }

  async stop(nameOrId: string, signal: AbortSignal): Promise<void> {
    const isOver = async (): Promise<boolean> =>
      ["exited", "failed", "stopped"].includes(await stateOf(this.#api, nameOrId));
    if (!(await isOver())) this.#names.add(nameOrId);
    await this.#api.call("setDesired", { nameOrId, action: "stop" });
    while (!(await isOver())) await delay(LOOK_EVERY_MS, undefined, { signal });
  }

  /** Restarts the stopped containers. Returns a message for each that stays stopped. */
  async #undo(): Promise<string[]> {
    const failures: string[] = [];
    for (const nameOrId of this.#names)
      await this.#api.call("setDesired", { nameOrId, action: "start" }).catch((error: unknown) => {
        // A renamed service's old container may have been removed by now.
        if (!isNotFound(error))
          failures.push(
            `${nameOrId} stays stopped (${messageOf(error)}): apply again, or run "godwit start ${nameOrId}"`,
          );
      });
    return failures;
  }
}

export async function fillVolumes(
  api: ApiClient,
  plan: Plan,
  stops: Stops,
  progress: Progress,
): Promise<void> {
  const { onStep, signal } = progress;
  const copies: (() => Promise<void>)[] = [];
  for (const { earlier, fill, otherConfigs } of plan.changes) {
    if (fill === undefined) continue;
    if (earlier === undefined) {
      await fillFromHere(api, plan, fill, progress);
      continue;
    }
    const [all, contents] = [[earlier, ...otherConfigs], new Map<EarlierFiles, Buffer>()];
    const read = async (): Promise<Buffer | undefined> => {
      for (const one of all) {
        const content = await contentOf(api, one, progress);
        if (content !== undefined) contents.set(one, content);
        else if (contents.has(one))
          onStep?.(`${one.container} has moved: its ${one.path} is taken as it was before that`);
      }
      return await writtenConfig(api, plan, sourceOf(plan, fill).path, contents);
    };
    // This finds most conflicts while nothing is stopped, and makes the hosts keep the configs through the stop.
    if (earlier.config !== "") await read();
    copies.push(async () => {
      for (const { container, path } of all) {
        onStep?.(`stopping ${container}, and copying its ${path} to the volume ${fill.name}`);
        await stops.stop(container, signal);
      }
      if (earlier.config !== "") await fillFromHere(api, plan, fill, progress, await read());
      else await importVolume(api, fill, { chunks: exported(api, earlier, signal), totalBytes: 0 }, signal);
    });
  }
  for (const copy of copies) await copy();
}
