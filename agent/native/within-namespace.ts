/** Runs code inside another namespace. */

import { closeSync, openSync } from "node:fs";

import { enterNamespace, Namespace } from "../../shared/linux/process.ts";

/** @param path Path of the namespace, such as /run/netns/NAME. */
export const withinNetwork = <T>(path: string, work: () => T): T =>
  within("net", Namespace.network, path, work);

export const withinIpc = <T>(path: string, work: () => T): T => within("ipc", Namespace.ipc, path, work);

function within<T>(name: string, kind: number, path: string, work: () => T): T {
  using opened = new DisposableStack();
  const own = opened.adopt(openSync(`/proc/thread-self/ns/${name}`, "r"), closeSync);
  // Only this thread enters the namespace, and it does nothing else until it is back.
  enterNamespace(opened.adopt(openSync(path, "r"), closeSync), kind);
  opened.defer(() => enterNamespace(own, kind));
  return work();
}
