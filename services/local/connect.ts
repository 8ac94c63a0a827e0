/** Connects a command to the API. */

import type { ApiClient } from "../client/api-client.ts";
import { findCluster, openCluster } from "../client/find-cluster.ts";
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
