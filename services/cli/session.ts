/** Connects to the API and handles Ctrl-C, for all verbs. */

import type { ApiClient } from "../client/api-client.ts";
import { findCluster, openCluster } from "../client/find-cluster.ts";
import { EXIT, ExitWith } from "./failure.ts";
import { remark } from "./say.ts";

/** Address at which the API was last looked for, named in the error that says it cannot be reached. */
export const lastAddress: { value: string | undefined } = { value: undefined };

export async function connectApi(flag: string | undefined): Promise<ApiClient> {
  const cluster = findCluster(flag, process.env);
  lastAddress.value = cluster.addresses.map(({ target }) => target).join();
  // Commands that this one starts stay with its cluster, even if the user switches contexts meanwhile.
  if (cluster.name !== undefined) process.env["GODWIT_CONTEXT"] = cluster.name;
  const api = await openCluster(cluster);
  api.onWaiting = (reason) => {
    api.onWaiting = undefined;
    remark(`godwit: waiting, because ${reason}`);
  };
  return api;
}

/**
 * Runs `work`, which waits for something that continues in the cluster. Ctrl-C ends only the waiting; `hint`
 * then says how to follow the rest.
 */
export async function waitInterruptibly<T>(
  hint: () => string,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const controller = new AbortController();
  const onSignal = (): void => controller.abort();
  process.once("SIGINT", onSignal);
  process.once("SIGTERM", onSignal);
  try {
    return await work(controller.signal);
  } catch (error) {
    if (!controller.signal.aborted) throw error;
    throw new ExitWith(EXIT.interrupted, hint());
  } finally {
    process.off("SIGINT", onSignal);
    process.off("SIGTERM", onSignal);
  }
}
