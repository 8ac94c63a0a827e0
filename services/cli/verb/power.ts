/** `node wake` and `node exempt`. */

import { setTimeout as delay } from "node:timers/promises";

import type { ApiClient } from "../../client/api-client.ts";
import { EXIT, ExitWith } from "../failure.ts";
import { say } from "../../local/say.ts";
import { waitInterruptibly } from "../interruptible.ts";
import { lookUpNodes } from "./node.ts";
import { connectApi } from "../../local/connect.ts";

const LOOK_MS = 500;

export async function exemptNodes(
  names: readonly string[],
  options: { readonly api?: string; readonly cancel: boolean },
): Promise<void> {
  using api = await connectApi(options.api);
  for (const node of await lookUpNodes(api, names)) {
    const { name, state } = await api.call("setNodePower", { node, exempt: !options.cancel, wake: false });
    if (options.cancel) say(`${name} may be switched off to save power`);
    else say(`${name} is exempt from saving power${state === "off" ? ", and is being switched on" : ""}`);
  }
}

/** Returns why some of the nodes have not come on. The scheduler gives up on a host in the end, so this ends too. */
async function untilOn(api: ApiClient, names: readonly string[], signal: AbortSignal): Promise<string[]> {
  const [waiting, faults] = [new Set(names), [] as string[]];
  while (waiting.size > 0) {
    await delay(LOOK_MS, undefined, { signal });
    const { nodes } = await api.call("listNodes", {});
    for (const name of waiting) {
      const { powerFault, state = "removed" } = nodes.find((node) => node.name === name) ?? {};
      if (state === "waking") continue;
      waiting.delete(name);
      if (["off", "lost", "removed"].includes(state)) faults.push(`${name} ${powerFault ?? `is ${state}`}`);
      else say(`${name} is on`);
    }
  }
  return faults;
}

export async function wakeNodes(
  names: readonly string[],
  options: { readonly api?: string; readonly detach: boolean },
): Promise<void> {
  using api = await connectApi(options.api);
  const waking: string[] = [];
  for (const node of await lookUpNodes(api, names)) {
    const { name, state } = await api.call("setNodePower", { node, wake: true });
    say(state === "waking" ? `${name} is being switched on` : `${name} is on`);
    if (state === "waking") waking.push(name);
  }
  if (options.detach) return;
  const faults = await waitInterruptibly(
    () => "the hosts are still being switched on; check them with 'godwit node ls'",
    (signal) => untilOn(api, waking, signal),
  );
  if (faults.length > 0) throw new ExitWith(EXIT.failed, faults.join("; "));
}
