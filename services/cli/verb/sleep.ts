/** `sleep` and `wake`, which wait for the host's answer. */

import type { ContainerInfo } from "../../../proto/gen/godwit/v1/api.ts";
import type { ApiClient } from "../../client/api-client.ts";
import { EXIT, ExitWith } from "../failure.ts";
import { followStream } from "../follow.ts";
import { waitForContainer } from "../patience.ts";
import { sizeWords } from "../../text/sleep.ts";
import { found, nameOf, together, type WaitOptions, type Work } from "./lifecycle.ts";
import { connectApi } from "../../local/connect.ts";

type Action = "sleep" | "wake";

export async function sleepOrWake(
  action: Action,
  names: readonly string[],
  options: WaitOptions,
): Promise<void> {
  using api = await connectApi(options.api);
  const work: Work = {
    what: action,
    ask: ({ id }) => api.call("setDesired", { nameOrId: id, action }),
    settle: async (container, interrupted) => {
      const answered = await waitForContainer(container, interrupted, (signal, see) =>
        untilAnswered(api, action, container, signal, see),
      );
      return outcomeOf(action, answered);
    },
  };
  await together(await found(api, names), work, options.detach);
}

export async function untilAnswered(
  api: ApiClient,
  action: Action,
  container: ContainerInfo,
  signal: AbortSignal,
  see: (info: ContainerInfo) => void,
): Promise<ContainerInfo> {
  const name = nameOf(container);
  for await (const info of followStream(() => api.stub.watchContainer({ nameOrId: container.id }), signal)) {
    see(info);
    if (info.state === "lost")
      throw new ExitWith(EXIT.failed, `${name}: ${info.message}; it will ${action} when the node is back`);
    // A sleeper wakes on its target before its move has ended.
    if (info.sleep?.requested !== action && info.state !== "migrating") return info;
  }
  throw new ExitWith(EXIT.failed, `${name} was removed in the meantime`);
}

/** @throws ExitWith if the container is not as it was asked to be */
function outcomeOf(action: Action, info: ContainerInfo): string {
  const { node, sleep, state } = info;
  const name = nameOf(info);
  if (action === "sleep" && state === "asleep" && sleep?.asleep !== undefined)
    return `${name} asleep on ${node}: ${sizeWords(sleep.asleep)}`;
  if (action === "wake" && state === "running") return `${name} running on ${node}`;
  if (sleep?.requested)
    throw new ExitWith(EXIT.failed, `${name} was asked to ${sleep.requested} in the meantime`);
  if (sleep?.failure) throw new ExitWith(EXIT.failed, `${name} could not ${action}: ${sleep.failure}`);
  if (state === "running") return `${name} is running again on ${node}: it was needed at once`;
  if (state === "asleep") return `${name} has woken, and is asleep again on ${node}`;
  throw new ExitWith(EXIT.failed, `${name} is ${state} by now${info.message && `: ${info.message}`}`);
}
