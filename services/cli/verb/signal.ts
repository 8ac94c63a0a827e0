/** `kill`, `pause` and `unpause`, which wait until they are done. */

import type { ContainerInfo } from "../../../proto/gen/godwit/v1/api.ts";
import { GodwitError } from "../../../shared/error.ts";
import { signalNumber } from "../../../shared/linux/signals.ts";
import type { ApiClient } from "../../client/api-client.ts";
import { EXIT, ExitWith } from "../failure.ts";
import { followStream } from "../follow.ts";
import { waitForContainer } from "../patience.ts";
import { hasEnded } from "../shape/container.ts";
import { found, nameOf, settled, together, type WaitOptions, type Work } from "./lifecycle.ts";
import { connectApi } from "../../local/connect.ts";

/** SIGKILL stops a container for good. Any other signal is only sent. */
export async function kill(
  names: readonly string[],
  options: WaitOptions & { readonly signal: string },
): Promise<void> {
  const { signal } = options;
  if (signalNumber(signal) === undefined)
    throw new GodwitError(
      "invalid",
      `unknown signal ${JSON.stringify(signal)}; use one such as HUP, SIGUSR1 or 15`,
    );
  using api = await connectApi(options.api);
  const work: Work =
    signalNumber(signal) === signalNumber("KILL")
      ? {
          what: "kill",
          ask: ({ id }) => api.call("setDesired", { nameOrId: id, action: "kill" }),
          settle: async (before, interrupted) =>
            `${nameOf(before)} ${(await settled(api, "stop", before, interrupted)).state}`,
        }
      : {
          what: "signal",
          ask: ({ id }) => api.call("signalContainer", { nameOrId: id, signal }),
          settle: (container) => Promise.resolve(`${nameOf(container)} got signal ${signal}`),
        };
  await together(await found(api, names), work, options.detach);
}

export async function setPaused(
  action: "pause" | "unpause",
  names: readonly string[],
  options: WaitOptions,
): Promise<void> {
  using api = await connectApi(options.api);
  const wanted = action === "pause" ? "paused" : "running";
  const work: Work = {
    what: action,
    ask: ({ id }) => api.call("setDesired", { nameOrId: id, action }),
    settle: async (container, interrupted) => {
      await waitForContainer(container, interrupted, (signal, see) =>
        until(api, container, wanted, signal, see),
      );
      return `${nameOf(container)} ${wanted}`;
    },
  };
  await together(await found(api, names), work, options.detach);
}

async function until(
  api: ApiClient,
  container: ContainerInfo,
  wanted: string,
  signal: AbortSignal,
  see: (info: ContainerInfo) => void,
): Promise<void> {
  const name = nameOf(container);
  for await (const info of followStream(() => api.stub.watchContainer({ nameOrId: container.id }), signal)) {
    see(info);
    if (info.state === wanted) return;
    if (info.state === "lost")
      throw new ExitWith(EXIT.failed, `${name}: ${info.message}; it will be ${wanted} when the node is back`);
    if (hasEnded(info) || info.restarts !== container.restarts) break;
  }
  throw new ExitWith(EXIT.failed, `${name} has ended in the meantime`);
}
