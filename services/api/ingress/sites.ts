/** Decides where the certificate of each host comes from. A host with a bad secret gets none. */

import type { X509Certificate } from "node:crypto";

import { messageOf } from "../../../shared/error.ts";
import { type DeepReadonlyState, secretOf, type ServedRoute } from "../../../scheduler/mod.ts";
import { unseal } from "../secrets/seal.ts";
import type { Sites } from "./caddy-config.ts";
import { type KeyPair, keyPairIn } from "./certificates.ts";

export interface CheckedSites extends Sites {
  readonly routes: readonly ServedRoute[];
  /** The certificates of the hosts in `uploaded`. */
  readonly leaves: ReadonlyMap<string, X509Certificate>;
  /** Why a host's secret is of no use. */
  readonly faults: ReadonlyMap<string, string>;
}

/** Caches the parsed secrets, because the sites are rebuilt after each entry of the log. */
const parsed = new WeakMap<object, KeyPair | string>();

/** Returns the route's key pair, or a string that says why its secret is unusable. */
function keyPairOf(
  state: DeepReadonlyState,
  route: ServedRoute,
  sealKey: string | undefined,
): KeyPair | string {
  const ref = { project: route.project, name: route.certificateSecret, config: false };
  const sealed = secretOf(state, ref)?.sealed;
  if (sealed === undefined) return "it does not exist";
  let pair = parsed.get(sealed);
  try {
    pair ??= keyPairIn(unseal(sealKey, ref, sealed).toString());
  } catch (error) {
    pair = messageOf(error);
  }
  parsed.set(sealed, pair);
  return typeof pair === "string" || pair.leaf.checkHost(route.host, { subject: "never" }) !== undefined
    ? pair
    : `its certificate is not for ${route.host}`;
}

export function sitesOf(
  state: DeepReadonlyState,
  routes: readonly ServedRoute[],
  sealKey: string | undefined,
): CheckedSites {
  const managed: string[] = [];
  const [uploaded, faults] = [new Map<string, string>(), new Map<string, string>()];
  const leaves = new Map<string, X509Certificate>();
  for (const [host, some] of Map.groupBy(routes, (route) => route.host)) {
    const route = some.find(({ certificateSecret }) => certificateSecret !== "");
    const pair = route && keyPairOf(state, route, sealKey);
    if (pair === undefined) managed.push(host);
    else if (typeof pair === "string")
      faults.set(host, `the secret ${route?.certificateSecret} cannot be used: ${pair}`);
    else {
      uploaded.set(host, pair.pem);
      leaves.set(host, pair.leaf);
    }
  }
  return { routes, managed, uploaded, leaves, faults };
}
