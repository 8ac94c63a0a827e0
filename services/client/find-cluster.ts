/** Chooses the cluster and the credentials for the command and the library. */

import { type ApiAddress, apiAddresses } from "./address.ts";
import type { ApiClient } from "./api-client.ts";
import { chosenContext, type Context, type Environment, variablesOf } from "./contexts.ts";

export interface FoundCluster {
  readonly addresses: readonly [ApiAddress, ...ApiAddress[]];
  readonly env: Environment;
  /** The context's name, if one is used. */
  readonly name?: string;
  readonly context?: Context;
}

/** A context's credentials go only to its own cluster, never to an address from `flag` or GODWIT_API. */
export function findCluster(flag: string | undefined, given: Environment): FoundCluster {
  const name = flag === undefined ? chosenContext(given) : undefined;
  if (name === undefined) return { addresses: apiAddresses(flag, given), env: given };
  const { context, env } = variablesOf(name, given);
  return { addresses: apiAddresses(undefined, env), env, name, context };
}

/** The client's code is loaded only here, because the command starts faster without it. */
export async function openCluster({ addresses, context, env, name }: FoundCluster): Promise<ApiClient> {
  const { ApiClient } = await import("./api-client.ts");
  using stack = new DisposableStack();
  const api = stack.use(new ApiClient(addresses, env));
  if (name !== undefined && context?.login !== undefined) {
    const { Renewal } = await import("./renewal.ts");
    const { ca, login } = context;
    api.renewal = new Renewal(name, { ca, login }, env, (token) => api.useToken(token));
    await api.renewal.ensure();
  }
  stack.move();
  return api;
}
