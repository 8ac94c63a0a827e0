/** `update` and `rename`. */

import { setTimeout as delay } from "node:timers/promises";

import { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import type { ApiClient } from "../../client/api-client.ts";
import { EXIT, ExitWith } from "../failure.ts";
import { remarkOnLimits } from "../limit-notices.ts";
import { PATIENCE_MS } from "../patience.ts";
import { remark, say } from "../../local/say.ts";
import { waitInterruptibly } from "../interruptible.ts";
import { settled } from "./lifecycle.ts";
import { connectApi } from "../../local/connect.ts";

const ASK_AGAIN_MS = 500;

export async function update(
  nameOrId: string,
  change: (before: ContainerSpec) => ContainerSpec,
  { api: address, restart = false }: { readonly api?: string; readonly restart?: boolean },
): Promise<void> {
  using api = await connectApi(address);
  const container = await api.call("inspectContainer", { nameOrId });
  const { id, spec: before = ContainerSpec.create() } = container;
  const after = change(before);
  const {
    desired,
    notice,
    settingsPending,
    spec = after,
  } = await api.call("updateContainer", {
    nameOrId: id,
    before,
    after,
    restart,
  });
  if (notice !== undefined) remark(`notice: ${notice}`);
  await remarkOnLimits(api, after.limits && { ...after.limits, diskEnforced: spec.limits?.diskEnforced });
  if (settingsPending === true) {
    remark(`waiting for node ${container.node} to apply the change`);
    await waitInterruptibly(
      () => `${after.name} is updated in the background; 'godwit status' warns if that fails`,
      (signal) => applied(api, id, after.name, signal),
    );
  }
  if (restart && desired === "running") {
    await waitInterruptibly(
      () => `${after.name} restarts in the background; check it with 'godwit ps'`,
      (signal) => settled(api, "restart", container, signal),
    );
    say(`${after.name} updated and restarted`);
  } else
    say(after.name === before.name ? `${after.name} updated` : `${before.name} renamed to ${after.name}`);
}

async function applied(api: ApiClient, id: string, name: string, signal: AbortSignal): Promise<void> {
  for (const untilMs = performance.now() + PATIENCE_MS; performance.now() < untilMs;) {
    await delay(ASK_AGAIN_MS, undefined, { signal });
    const { settingsFailure, settingsPending } = await api.call("inspectContainer", { nameOrId: id });
    if (settingsFailure !== undefined)
      throw new ExitWith(EXIT.failed, `${name} is not fully updated: ${settingsFailure}`);
    if (settingsPending !== true) return;
  }
  throw new ExitWith(EXIT.failed, `${name} is not fully updated: its node has not confirmed the change`);
}
