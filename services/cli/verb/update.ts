/** `update` and `rename`. */

import { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { remarkOnLimits } from "../limit-notices.ts";
import { remark, say } from "../say.ts";
import { connectApi, waitInterruptibly } from "../session.ts";
import { settled } from "./lifecycle.ts";

export async function update(
  nameOrId: string,
  change: (before: ContainerSpec) => ContainerSpec,
  { api: address, restart = false }: { readonly api?: string; readonly restart?: boolean },
): Promise<void> {
  using api = await connectApi(address);
  const container = await api.call("inspectContainer", { nameOrId });
  const { id, spec: before = ContainerSpec.create() } = container;
  const after = change(before);
  const { desired, notice } = await api.call("updateContainer", { nameOrId: id, before, after, restart });
  if (notice !== undefined) remark(`notice: ${notice}`);
  await remarkOnLimits(api, after.limits);
  if (restart && desired === "running") {
    await waitInterruptibly(
      () => `${after.name} restarts in the background; check it with 'godwit ps'`,
      (signal) => settled(api, "restart", container, signal),
    );
    say(`${after.name} updated and restarted`);
  } else
    say(after.name === before.name ? `${after.name} updated` : `${before.name} renamed to ${after.name}`);
}
