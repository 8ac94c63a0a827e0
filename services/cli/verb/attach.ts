/** `attach`, and a `run` in the foreground: connect this command's input and output with a container's command. */

import { setTimeout as delay } from "node:timers/promises";
import { hasRelay } from "../../../proto/contract/sandbox.ts";
import type { ContainerInfo } from "../../../proto/gen/godwit/v1/api.ts";
import type { Sandbox } from "../../../proto/gen/godwit/v1/spec.ts";
import { GodwitError, messageOf } from "../../../shared/error.ts";
import type { ApiClient } from "../../client/api-client.ts";
import { GRPC, isCallFailure } from "../../client/call-failure.ts";
import { RelayLink } from "../attach/relay-link.ts";
import { detachKeys, type Output } from "../attach/relay-protocol.ts";
import { ending, EXIT, ExitWith } from "../failure.ts";
import { RawTerminal } from "../raw-terminal.ts";
import { remark } from "../../local/say.ts";
import { hasEnded } from "../shape/container.ts";
import { TerminalModes } from "../terminal-modes.ts";
import { nameOf } from "./lifecycle.ts";
import { write } from "./stream.ts";
import { exitCodeOf, remarkOnEnd, untilEnded } from "./wait.ts";
import { connectApi } from "../../local/connect.ts";

const RETRY_MS = 250;
/** The command gives up when it cannot connect to a running container for this long. */
const UNREACHABLE_MS = 60_000;
/** Errors with these codes are not retried, because the answer would be the same. */
const FINAL: ReadonlySet<number> = new Set([
  GRPC.permissionDenied,
  GRPC.unauthenticated,
  GRPC.invalidArgument,
]);

export async function attach(nameOrId: string, options: { readonly api?: string }): Promise<never> {
  using api = await connectApi(options.api);
  const info = await api.call("inspectContainer", { nameOrId });
  const name = nameOf(info);
  if (!hasRelay(info.spec?.sandbox))
    throw new ExitWith(
      EXIT.refused,
      `${name} was not run with -i, -t or --attach; 'godwit logs -f ${name}' follows its output, 'godwit enter ${name}' opens a shell`,
    );
  if (hasEnded(info)) throw new ExitWith(EXIT.refused, `${name} is ${info.state}; start it first`);
  checkTerminal(info.spec?.sandbox);
  const end = await attachTo(api, info);
  throw new ExitWith(end === undefined ? EXIT.done : exitCodeOf(end));
}

export function checkTerminal(sandbox: Sandbox | undefined): void {
  if (sandbox?.tty === true && sandbox.interactive === true && !process.stdin.isTTY)
    throw new GodwitError(
      "invalid",
      "-it needs a terminal on standard input; omit -t when input comes from a pipe",
    );
}

/** Returns the container as it has ended, or undefined if the user has detached from it. */
export async function attachTo(api: ApiClient, container: ContainerInfo): Promise<ContainerInfo | undefined> {
  const end = await relayUntilEnded(api, container);
  const name = nameOf(container);
  if (end === undefined) remark(`\n${name} keeps running; 'godwit attach ${name}' returns to it`);
  else remarkOnEnd(end);
  return end;
}

async function relayUntilEnded(api: ApiClient, container: ContainerInfo): Promise<ContainerInfo | undefined> {
  const { interactive = false, tty = false } = container.spec?.sandbox ?? {};
  const over = new AbortController();
  const modes = new TerminalModes();
  using terminal = new RawTerminal(tty && interactive);
  using _ = forwardSignals(api, container, over);
  const link = new RelayLink(api, container.id, terminal.size);
  if (tty) terminal.onResize((size) => link.resize(size));
  if (interactive) sendInput(link, tty).catch((error: unknown) => over.abort(error));
  const deliver = async ({ bytes, stream }: Output): Promise<void> => {
    if (tty) modes.take(bytes);
    await write(process[stream], bytes);
  };

  let { state } = container;
  let isEnded = false;
  const ended = untilEnded(api, container, over.signal, (info) => (state = info.state));
  ended.then(
    () => (isEnded = true),
    (error: unknown) => over.abort(error),
  );
  try {
    let connectedAtMs = performance.now();
    // The relay ends only when this side has all output. The last connection ends with it.
    while (!isEnded) {
      let failure: unknown;
      if (state === "running" || state === "migrating" || state === "asleep")
        failure = await link.connect(deliver, over.signal).catch((error: unknown) => error);
      over.signal.throwIfAborted();
      if (failure !== undefined && (!isCallFailure(failure) || FINAL.has(failure.code))) throw failure;
      if (link.isLeaving && link.wasConnected && failure === undefined) return undefined;
      if (link.wasConnected || state !== "running") connectedAtMs = performance.now();
      else if (performance.now() - connectedAtMs > UNREACHABLE_MS)
        throw failure ?? new GodwitError("unavailable", `the relay of ${nameOf(container)} does not answer`);
      await Promise.race([ended, delay(RETRY_MS)]);
    }
    return await ended;
  } finally {
    over.abort();
    process.stdin.pause();
    // A program that was killed or left behind has not restored the terminal.
    if (process.stdout.isTTY) await write(process.stdout, modes.undo());
  }
}

async function sendInput(link: RelayLink, isTyped: boolean): Promise<void> {
  const keys = detachKeys();
  for await (const chunk of process.stdin as AsyncIterable<Buffer>) {
    const { detaches, input } = isTyped ? keys(chunk) : { input: chunk, detaches: false };
    await link.write(input);
    if (detaches) return link.leave();
  }
  if (!isTyped) link.endInput();
}

/** Passes signals on to the container. The second one of a kind ends this command instead. */
function forwardSignals(api: ApiClient, container: ContainerInfo, over: AbortController): Disposable {
  const name = nameOf(container);
  const stack = new DisposableStack();
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    let wasSent = false;
    const forward = (): void => {
      if (wasSent)
        return over.abort(
          new ExitWith(EXIT.interrupted, `${name} still runs; 'godwit kill ${name}' ends it`),
        );
      wasSent = true;
      api.call("signalContainer", { nameOrId: container.id, signal }).catch((error: unknown) => {
        if (!over.signal.aborted) remark(`godwit: ${ending(error, undefined).line || messageOf(error)}`);
      });
    };
    process.on(signal, forward);
    stack.defer(() => process.off(signal, forward));
  }
  return stack;
}
