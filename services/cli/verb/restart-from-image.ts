/**
 * `start --anew`: gives up the files that a container has on a lost node, and restarts it from its image
 * on another one.
 */

import { GodwitError } from "../../../shared/error.ts";
import { isVolume } from "../../../proto/contract/volumes.ts";
import type { ContainerInfo } from "../../../proto/gen/godwit/v1/api.ts";
import type { ApiClient } from "../../client/api-client.ts";
import { EXIT, ExitWith } from "../failure.ts";
import { followStream } from "../follow.ts";
import { waitForContainer } from "../patience.ts";
import { waitInterruptibly } from "../interruptible.ts";
import { say } from "../../local/say.ts";
import { connectApi } from "../../local/connect.ts";

export async function restartFromImage(
  names: readonly string[],
  options: { readonly api?: string; readonly detach: boolean },
): Promise<void> {
  using api = await connectApi(options.api);
  for (const nameOrId of names) {
    const before = await api.call("inspectContainer", { nameOrId });
    const { epoch, id, node, spec } = before;
    const name = spec?.name ?? id;
    if (nameOrId !== name && nameOrId !== id)
      throw new GodwitError("invalid", `${nameOrId} is not the full name; did you mean ${name}?`);
    await api.call("setDesired", { nameOrId: id, action: "start", anew: true });
    const volumes =
      spec?.volumes.some(isVolume) === true ? ", and its volumes continue with their replicas" : "";
    const loss = `its files${before.sleep?.asleep ? " and its sleeping memory" : ""} on ${node} are given up${volumes}`;
    if (options.detach) {
      say(`${name} restarts from its image as soon as a node can take it; ${loss}`);
      continue;
    }
    const hint = (): string => `${name} restarts in the background; 'godwit ps' shows where`;
    const home = await waitInterruptibly(hint, (interrupted) =>
      waitForContainer(before, interrupted, (signal, see) =>
        untilRestarted(api, { epoch, id, name }, signal, see),
      ),
    );
    say(`${name} restarted from its image on ${home}; ${loss}`);
  }
}

async function untilRestarted(
  api: ApiClient,
  { epoch, id, name }: { readonly epoch: number; readonly id: string; readonly name: string },
  signal: AbortSignal,
  see: (info: ContainerInfo) => void,
): Promise<string> {
  for await (const info of followStream(() => api.stub.watchContainer({ nameOrId: id }), signal)) {
    see(info);
    if (info.epoch === epoch && ["running", "asleep", "paused"].includes(info.state))
      throw new ExitWith(
        EXIT.failed,
        `${name} was not restarted: ${info.node} came back first, with all of it`,
      );
    if (info.epoch === epoch) continue;
    if (info.state === "running" || (info.state === "exited" && info.exitCode === 0)) return info.node;
    if (info.state === "failed" || info.state === "exited")
      throw new ExitWith(EXIT.failed, `${name} did not start on ${info.node}: ${info.message}`);
  }
  throw new ExitWith(EXIT.failed, `${name} was removed in the meantime`);
}
