/** Commands of the ingress. `containerCreated` turns it on, so that no proxy is ever without its record. */

import type { IngressSet } from "../../../proto/gen/godwit/v1/ingress.ts";
import type { Cluster } from "../cluster.ts";
import { type ApplyContext, type Outcome, reject } from "../rejection.ts";
import { containerRemoveRequested } from "./containers.ts";

export function ingressSet(cluster: Cluster, { settings }: IngressSet, context: ApplyContext): Outcome {
  const { ingress } = cluster.state;
  if (ingress === undefined) return reject("not-found", "the ingress is off");
  // This is refused only if the proxy is gone already.
  if (settings === undefined)
    containerRemoveRequested(cluster, { id: ingress.containerId, force: true }, context);
  cluster.state.ingress = settings && { containerId: ingress.containerId, settings };
  return undefined;
}
