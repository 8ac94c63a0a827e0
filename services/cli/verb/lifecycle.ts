/** `stop`, `start`, `restart` and `rm`, which wait until they are done. */

import type { ContainerInfo } from "../../../proto/gen/godwit/v1/api.ts";
import type { ApiClient } from "../../client/api-client.ts";
import { GRPC, isCallFailure } from "../../client/call-failure.ts";
import { ending, EXIT, ExitWith } from "../failure.ts";
import { followStream } from "../follow.ts";
import { waitForContainer } from "../patience.ts";
import { waitInterruptibly } from "../interruptible.ts";
import { say } from "../../local/say.ts";
import { connectApi, lastAddress } from "../../local/connect.ts";

export type Action = "start" | "stop" | "restart";

export interface WaitOptions {
  readonly api?: string;
  readonly detach: boolean;
}

const ENDED: ReadonlySet<string> = new Set(["stopped", "exited", "failed"]);
const RUNNING: ReadonlySet<string> = new Set(["running", "stopping", "paused", "frozen", "asleep"]);
/**
 * Time within which a change should become visible, in addition to the container's grace period for stopping.
 */
const UNSEEN_MS = 3_000;
const DEFAULT_GRACE_SECONDS = 10;

/** Looks up all containers before changing the first, so that a typo in the last name has no effect. */
export async function found(api: ApiClient, names: readonly string[]): Promise<ContainerInfo[]> {
  const byId = new Map<string, ContainerInfo>();
  for (const nameOrId of names) {
    const info = await api.call("inspectContainer", { nameOrId });
    byId.set(info.id, info);
  }
  return [...byId.values()];
}

export interface Work {
  /** Name of the action in messages, such as "stop" or "removal". */
  readonly what: string;
  readonly ask: (container: ContainerInfo) => Promise<unknown>;
  /** Waits until the action is done, and returns the line to print. */
  readonly settle: (container: ContainerInfo, signal: AbortSignal) => Promise<string>;
}

export const nameOf = ({ id, spec }: ContainerInfo): string => spec?.name ?? id;

/**
 * Requests all actions first and then waits for all of them at once, so that a hundred containers take no
 * longer than the slowest one.
 */
export async function together(
  containers: readonly ContainerInfo[],
  { ask, settle, what }: Work,
  isDetached: boolean,
): Promise<void> {
  const open = new Set<ContainerInfo>();
  const failures: unknown[] = [];
  for (const container of containers) {
    try {
      await ask(container);
    } catch (error) {
      // Leave the remaining containers as they are, but wait for those already requested.
      failures.push(error);
      break;
    }
    if (isDetached) say(`${nameOf(container)}: ${what} requested`);
    else open.add(container);
  }
  const hint = (): string => {
    const whose = open.size === 1 ? [...open].map(nameOf).join() : `${open.size} containers`;
    return `the ${what} of ${whose} continues in the background; check it with 'godwit ps'`;
  };
  await waitInterruptibly(hint, async (signal) => {
    const one = async (container: ContainerInfo): Promise<void> => {
      try {
        say(await settle(container, signal));
        open.delete(container);
      } catch (error) {
        signal.throwIfAborted();
        open.delete(container);
        failures.push(error);
      }
    };
    await Promise.all([...open].map(one));
  });
  if (failures.length === 0) return;
  if (failures.length === 1) throw failures[0];
  const endings = failures.map((failure) => ending(failure, lastAddress.value));
  throw new ExitWith(endings[0]?.exitCode ?? EXIT.failed, endings.map(({ line }) => line).join("; "));
}

export async function act(action: Action, names: readonly string[], options: WaitOptions): Promise<void> {
  using api = await connectApi(options.api);
  const containers = await found(api, names);
  const work: Work = {
    what: action,
    ask: ({ id }) => api.call("setDesired", { nameOrId: id, action }),
    settle: async (before, signal) => {
      const info = await settled(api, action, before, signal);
      return `${nameOf(before)} ${info.state}${info.state === "running" ? ` on ${info.node}` : ""}`;
    },
  };
  // Restart one container after the other, so that the containers of a service are not all down at once.
  if (action === "restart" && !options.detach)
    for (const container of containers) await together([container], work, false);
  else await together(containers, work, options.detach);
}

/**
 * Waits until the action has taken effect.
 * @throws ExitWith when it cannot.
 */
export const settled = (
  api: ApiClient,
  action: Action,
  before: ContainerInfo,
  interrupted: AbortSignal,
): Promise<ContainerInfo> =>
  waitForContainer(before, interrupted, (signal, see) => untilSettled(api, action, before, signal, see));

async function untilSettled(
  api: ApiClient,
  action: Action,
  before: ContainerInfo,
  interrupted: AbortSignal,
  see: (info: ContainerInfo) => void,
): Promise<ContainerInfo> {
  const name = nameOf(before);
  if (action === "start" && before.state === "paused")
    throw new ExitWith(EXIT.refused, `${name} is paused; 'godwit unpause ${name}' lets it run`);
  const patience = new AbortController();
  // States from before the action, which the container may still show until its node has acted.
  const stale = ["running", "paused", "asleep"].includes(before.state) ? RUNNING : ENDED;
  const graceMs = stale === RUNNING ? (before.spec?.stopGraceSeconds || DEFAULT_GRACE_SECONDS) * 1000 : 0;
  using timers = new DisposableStack();
  const startTimeout = (): unknown => timers.use(setTimeout(() => patience.abort(), graceMs + UNSEEN_MS));
  // The restart of a running container always shows, at least in its count of restarts, however long it takes.
  let mustShow = action === "restart" && stale === RUNNING;
  if (action !== "stop" && !mustShow) startTimeout();
  let last = before;
  let acted = action === "start" && !ENDED.has(before.state);
  try {
    const signal = AbortSignal.any([interrupted, patience.signal]);
    for await (const info of followStream(() => api.stub.watchContainer({ nameOrId: before.id }), signal)) {
      last = info;
      see(info);
      if (info.state === "lost") {
        const message = `${name}: ${info.message}; the ${action} happens when the node is back`;
        throw new ExitWith(EXIT.failed, message);
      }
      acted ||= !stale.has(info.state) || info.restarts !== before.restarts;
      if (acted && mustShow) {
        mustShow = false;
        startTimeout();
      }
      if (action === "stop" && (ENDED.has(info.state) || info.hadEnded === true)) return info;
      if (action === "start" && acted && isUpOrOver(info, name)) return info;
      // During a restart the container ends, with any exit code. That is not a failure.
      if (action === "restart" && acted && info.state === "running") return info;
    }
  } catch (error) {
    // A container with --rm may be gone before it is watched.
    if (
      action === "stop" &&
      before.spec?.autoRemove === true &&
      isCallFailure(error) &&
      error.code === GRPC.notFound
    )
      return { ...last, state: "stopped" };
    // The container may have stopped and started, or started and ended, between two status messages.
    if (!patience.signal.aborted || interrupted.aborted) throw error;
    if (isUpOrOver(last, name)) return last;
    return await untilSettled(api, "start", last, interrupted, see);
  }
  throw new ExitWith(EXIT.failed, `${name} was removed in the meantime`);
}

/**
 * Returns true when the container runs, has finished successfully or sleeps already, and false while it is on its way.
 * @throws ExitWith when it failed.
 */
function isUpOrOver(info: ContainerInfo, name: string): boolean {
  if (info.state === "running" || (info.state === "exited" && info.exitCode === 0)) return true;
  if (info.state === "asleep" && info.sleep?.requested === "") {
    if (info.sleep.failure !== "")
      throw new ExitWith(EXIT.failed, `${name} could not wake: ${info.sleep.failure}`);
    return true;
  }
  if (info.state !== "failed" && info.state !== "exited") return false;
  const why =
    info.message === "" || info.message === info.state ? `exit code ${info.exitCode}` : info.message;
  throw new ExitWith(EXIT.failed, `${name} did not start: ${why}; 'godwit logs ${name}' may say more`);
}

export async function remove(
  names: readonly string[],
  options: WaitOptions & { readonly force: boolean },
): Promise<void> {
  using api = await connectApi(options.api);
  const work: Work = {
    what: "removal",
    ask: ({ id }) => api.call("removeContainer", { nameOrId: id, force: options.force }),
    settle: async (container, interrupted) => {
      await waitForContainer(container, interrupted, (signal, see) => gone(api, container, signal, see));
      return `${nameOf(container)} removed`;
    },
  };
  await together(await found(api, names), work, options.detach);
}

export async function gone(
  api: ApiClient,
  container: ContainerInfo,
  signal: AbortSignal,
  see: (info: ContainerInfo) => void,
): Promise<void> {
  const [id, name] = [container.id, nameOf(container)];
  try {
    for await (const info of followStream(() => api.stub.watchContainer({ nameOrId: id }), signal)) {
      see(info);
      if (info.state === "lost")
        throw new ExitWith(
          EXIT.failed,
          `${name}: ${info.message}; the removal happens when the node is back`,
        );
    }
  } catch (error) {
    if (isCallFailure(error) && error.code === GRPC.notFound) return; // it was removed before it could be watched
    throw error;
  }
}
