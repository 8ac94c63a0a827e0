/** `run`: records a container and waits until it runs, or with --attach until it ends. */

import { shortestImageName } from "../../../proto/contract/image-name.ts";
import { fileSystemOf } from "../../../proto/contract/volumes.ts";
import type { ContainerInfo } from "../../../proto/gen/godwit/v1/api.ts";
import type { ContainerSpec, VolumeMount } from "../../../proto/gen/godwit/v1/spec.ts";
import { pullMissingImages } from "../../application/pull.ts";
import type { ApiClient } from "../../client/api-client.ts";
import { GRPC, isCallFailure } from "../../client/call-failure.ts";
import { EXIT, ExitWith } from "../failure.ts";
import { followStream } from "../follow.ts";
import { remarkOnLimits } from "../limit-notices.ts";
import { printJson, type OutputFormat } from "../output.ts";
import { waitForContainer } from "../patience.ts";
import { formatBytes } from "../../../shared/text/quantity.ts";
import { waitInterruptibly } from "../interruptible.ts";
import { sizeText } from "../../../proto/settings/plain.ts";
import { addressLines } from "../../../proto/settings/declared/routes.ts";
import { containerDetail } from "../shape/container.ts";
import { remark, say } from "../../local/say.ts";
import { attachTo, checkTerminal } from "./attach.ts";
import { gone } from "./lifecycle.ts";
import { planRun } from "./placement.ts";
import { requestOf, type RunArguments, type RunFlags } from "./run-request.ts";
import { exitCodeOf } from "./wait.ts";
import { connectApi } from "../../local/connect.ts";

export interface RunOptions {
  readonly api?: string;
  readonly output: OutputFormat;
  readonly detach: boolean;
}

/** Time for which `run` waits while no node has room for the container. */
const NO_ROOM_MS = 5_000;
/** Time for which `run` waits while other containers are moved or stopped to make room. */
const ROOM_IS_MADE_MS = 120_000;
/** Time for which `run --rm` waits until its container is gone. */
const REMOVAL_MS = 15_000;

/** A caller is denied an image of another project that it sees, and then needs its own. */
const MAY_LACK_IMAGE: readonly number[] = [GRPC.notFound, GRPC.permissionDenied];

export async function run(given: RunArguments, flags: RunFlags): Promise<void> {
  using api = await connectApi(flags.api);
  const { isDockers, spec } = await requestOf(api, given, flags);
  if (flags.dryRun) return await planRun(api, spec, flags);
  const isAttached = spec.sandbox?.attached === true;
  if (isAttached) checkTerminal(spec.sandbox);
  const recorded = await create(api, spec, flags.pull);
  const { image } = recorded.spec ?? spec;
  if (/[A-Z]/.test(shortestImageName(spec.image)) && !/[A-Z]/.test(image))
    remark(`notice: ${image} stands in for ${spec.image}; 'godwit image pull' fetches exactly that tag`);
  if (isAttached) return await runAttached(api, recorded);
  if (!isDockers) return await reportRun(api, recorded, flags);
  await reportRun(api, recorded, flags, async () => {
    const info = await started(api, recorded, true);
    if (flags.output === "json") printJson(containerDetail(info));
    else say(info.id);
  });
}

/** The image is looked for only after the cluster has reported it missing, so that a usual `run` takes one call. */
async function create(api: ApiClient, spec: ContainerSpec, pull: RunFlags["pull"]): Promise<ContainerInfo> {
  const pulled = (again: boolean): Promise<unknown[]> =>
    waitInterruptibly(
      () => "",
      (signal) =>
        pullMissingImages(api, [spec.image], {
          project: spec.project || undefined,
          again,
          signal,
          onPull: (name) => remark(`pulling ${name}`),
        }),
    );
  if (pull === "always") await pulled(true);
  try {
    return await api.call("run", { spec });
  } catch (error) {
    const mayLack = pull === "missing" && isCallFailure(error) && MAY_LACK_IMAGE.includes(error.code);
    if (!mayLack || (await pulled(false)).length === 0) throw error;
    return await api.call("run", { spec });
  }
}

/** Ends this command with the container's exit code. */
async function runAttached(api: ApiClient, recorded: ContainerInfo): Promise<void> {
  const remove = async (): Promise<void> => {
    if (recorded.spec?.autoRemove !== true) return;
    // The scheduler removes the container in any case. This only frees its name before a script's next command.
    await api
      .call("removeContainer", { nameOrId: recorded.id, force: true })
      .then(() => gone(api, recorded, AbortSignal.timeout(REMOVAL_MS), () => undefined))
      .catch(() => undefined);
  };
  let info = recorded;
  try {
    await reportRun(api, recorded, { output: "table", detach: false }, async () => {
      info = await started(api, recorded, true);
    });
  } catch (error) {
    await remove();
    throw error;
  }
  const end = await attachTo(api, info);
  if (end === undefined) return;
  await remove();
  throw new ExitWith(exitCodeOf(end));
}

/** Prints the outcome for a new container. A container that fails to start is kept, with its output. */
export async function reportRun(
  api: ApiClient,
  recorded: ContainerInfo,
  options: RunOptions,
  report = () => reportStart(api, recorded, options),
): Promise<void> {
  const { limits, name, volumes = [] } = recorded.spec ?? {};
  const sized = volumes.filter(({ sizeBytes }) => sizeBytes > 0);
  if (recorded.notice !== undefined) remark(`notice: ${recorded.notice}`);
  await remarkOnLimits(api, limits);
  await remarkOnVolumes(api, sized);
  try {
    await report();
    // The addresses go to standard error, because scripts read standard output.
    for (const line of addressLines(name ?? recorded.id, recorded.spec?.routing)) remark(line);
  } catch (error) {
    const names = sized.map((mount) => mount.name).join(", ");
    if (error instanceof ExitWith && names !== "")
      remark(`notice: 'godwit rm ${name}' leaves its volumes (${names}); 'godwit volume rm' removes them`);
    throw error;
  }
}

/** The settings of a mount only count for a volume that does not exist yet. */
async function remarkOnVolumes(api: ApiClient, mounts: readonly VolumeMount[]): Promise<void> {
  for (const { copies, fileSystem, name, sizeBytes } of mounts) {
    const { volume } = await api.call("inspectVolume", { name });
    if (volume === undefined) continue;
    if (volume.sizeBytes !== sizeBytes)
      remark(
        `notice: the volume ${name} exists, and keeps its ${formatBytes(volume.sizeBytes)}; 'godwit volume resize ${name} ${sizeText(sizeBytes)}' changes that`,
      );
    if (fileSystem !== undefined && fileSystem !== fileSystemOf(volume))
      remark(
        `notice: the volume ${name} exists, and keeps ${fileSystemOf(volume)}; 'godwit volume convert ${name} ${fileSystem}' changes that`,
      );
    if (copies > 0 && volume.copies !== copies)
      remark(
        `notice: the volume ${name} exists, and keeps copies=${volume.copies}; 'godwit volume copies ${name} ${copies}' changes that`,
      );
  }
}

/** Waits until a container that was just told to start runs, unless `detach` is set, and says where it is. */
export async function reportStart(
  api: ApiClient,
  recorded: ContainerInfo,
  options: RunOptions,
): Promise<void> {
  const name = recorded.spec?.name ?? recorded.id;
  const info = options.detach ? recorded : await started(api, recorded, false);
  if (options.output === "json") printJson(containerDetail(info));
  else if (options.detach) say(`${name} created (${info.id})`);
  else say(`${name} ${info.state} on ${info.node} at ${info.address.split("/", 1)[0] ?? ""}`);
}

/** @param mayFail whether a command that has already ended with an error counts as started */
function started(api: ApiClient, recorded: ContainerInfo, mayFail: boolean): Promise<ContainerInfo> {
  const name = recorded.spec?.name ?? recorded.id;
  const isDropped = recorded.spec?.autoRemove === true && recorded.spec.sandbox?.attached === true;
  const hint = (): string =>
    isDropped ? "" : `${name} starts in the background; check it with 'godwit ps' and 'godwit logs ${name}'`;
  return waitInterruptibly(hint, (interrupted) =>
    waitForContainer(recorded, interrupted, (signal, see) =>
      untilStarted(api, recorded, signal, see, mayFail),
    ),
  );
}

/**
 * Waits until the container runs.
 * @throws ExitWith when it failed to start, or when no node has room for it.
 */
export async function untilStarted(
  api: ApiClient,
  recorded: ContainerInfo,
  interrupted: AbortSignal,
  see: (info: ContainerInfo) => void,
  mayFail: boolean,
): Promise<ContainerInfo> {
  const name = recorded.spec?.name ?? recorded.id;
  const noRoom = new AbortController();
  let timer: NodeJS.Timeout | undefined;
  let roomIsMade = false;
  let last = recorded;
  try {
    const signal = AbortSignal.any([interrupted, noRoom.signal]);
    for await (const info of followStream(() => api.stub.watchContainer({ nameOrId: recorded.id }), signal)) {
      last = info;
      see(info);
      if (info.state === "running" || info.state === "asleep") return info;
      if (info.state === "exited" && (info.exitCode === 0 || mayFail)) return info;
      if (info.state === "failed" || info.state === "exited")
        throw new ExitWith(EXIT.failed, `${name} did not start: ${reasonOf(info)}`);
      if (info.state === "stopped" || info.state === "removing")
        throw new ExitWith(
          EXIT.failed,
          `${name} was ${info.state === "stopped" ? "stopped" : "removed"} before it ran`,
        );
      if (info.state !== "pending" || info.message === "") {
        clearTimeout(timer);
        timer = undefined;
      } else {
        const isMade = info.nominatedNode !== undefined;
        if (isMade !== roomIsMade) clearTimeout(timer);
        if (isMade !== roomIsMade || timer === undefined)
          timer = setTimeout(() => noRoom.abort(), isMade ? ROOM_IS_MADE_MS : NO_ROOM_MS);
        roomIsMade = isMade;
      }
    }
    throw new ExitWith(EXIT.failed, `${name} was removed before it ran`);
  } catch (error) {
    if (!noRoom.signal.aborted || interrupted.aborted) throw error;
    if (recorded.spec?.autoRemove === true && recorded.spec.sandbox?.attached === true)
      throw new ExitWith(EXIT.refused, `no node has room for ${name}: ${last.message}`);
    throw new ExitWith(
      EXIT.refused,
      `${name} was created, but no node has room yet: ${last.message}; it starts as soon as one has, or remove it with 'godwit rm ${name}'`,
    );
  } finally {
    clearTimeout(timer);
  }
}

function reasonOf(info: ContainerInfo): string {
  if (info.message !== "") return info.message;
  return `it ended with exit code ${info.exitCode}; 'godwit logs ${info.spec?.name ?? info.id}' may say why`;
}
