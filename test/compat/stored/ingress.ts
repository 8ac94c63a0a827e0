/** Describes the routes and certificates that one source tree finds for the proxy. */

import { readFile, readdir } from "node:fs/promises";
import { join } from "node:path";
import { INGRESS_NAME } from "../../../proto/contract/ingress.ts";
import { IngressSettings } from "../../../proto/gen/godwit/v1/ingress.ts";
import type { Cluster } from "../../../scheduler/state/cluster.ts";
import { importFrom } from "../tree.ts";
import { settingsOf } from "./outside.ts";
import { volumesOf } from "./volumes.ts";

/** @param replicas The folder of n2's replicas. The proxy would start from the one there if its host were lost. */
export async function ingressOf(
  tree: string,
  outside: string,
  replicas: string,
  { index, state }: Cluster,
): Promise<object> {
  type Routes = typeof import("../../../scheduler/state/routes.ts");
  type Sites = typeof import("../../../services/api/ingress/sites.ts");
  type Config = typeof import("../../../services/api/ingress/caddy-config.ts");
  type Certificates = typeof import("../../../services/api/ingress/certificates.ts");
  const from = <T>(path: string): Promise<T> => importFrom<T>(tree, `services/api/ingress/${path}`);
  const { declaredRoutesOf } = await importFrom<Routes>(tree, "scheduler/state/routes.ts");
  const { sitesOf } = await from<Sites>("sites.ts");
  const { storeOf } = await from<Config>("caddy-config.ts");
  const { keyPairIn, summaryOf } = await from<Certificates>("certificates.ts");

  const routes = declaredRoutesOf(state, index.routed);
  const { leaves, managed } = sitesOf(state, routes, (await settingsOf(outside)).sealKey);
  const obtained: { [host: string]: object } = {};
  await volumesOf(tree, replicas, "n2", state, async (name, files) => {
    if (name !== INGRESS_NAME) return;
    const store = join(files, storeOf(IngressSettings.create(state.ingress?.settings)), "certificates");
    for (const issuer of await readdir(store))
      for (const host of managed) {
        const read = (end: string) => readFile(join(store, issuer, host, `${host}.${end}`), "utf8");
        obtained[host] = summaryOf(keyPairIn((await read("crt")) + (await read("key"))).leaf);
      }
  });
  const uploaded = Object.fromEntries([...leaves].map(([host, leaf]) => [host, summaryOf(leaf)]));
  return { routes, obtained, uploaded };
}
