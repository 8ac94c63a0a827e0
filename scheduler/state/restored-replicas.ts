/**
 * Lets the replicas of a restored service start with the files of their backups. Such a replica runs its own image, but
 * still counts as matching the template. Its replacement gets the template's image.
 */

import type {
  RestoredReplica,
  RestoredReplicas,
  Service,
  ServiceApplied,
} from "../../proto/gen/godwit/v1/log.ts";
import { ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";
import type { Cluster } from "./cluster.ts";
import { type Outcome, reject } from "./rejection.ts";
import { isIsolated } from "../../proto/contract/isolation.ts";

export const restoredCheck = ({ state }: Cluster, { expectedVersion, restored }: ServiceApplied): Outcome => {
  if (restored === undefined) return undefined;
  if (expectedVersion !== 0) return reject("invalid", "only a new service can begin with restored files");
  const lost = restored.list.find(({ image, imageDigest }) => state.images[image]?.digest !== imageDigest);
  return lost && reject("not-found", `the image ${lost.image} was removed or replaced in the meantime`);
};

export const adoptRestored = ({ state }: Cluster, name: string, restored: RestoredReplicas): void => {
  const service = state.services[name];
  if (service === undefined) return;
  service.restored = { ...restored, list: restored.list.map((one) => ({ ...one, created: false })) };
  // A replica's spec names the template's image, so its own image must be stored under its digest.
  for (const { image, imageDigest } of restored.list) {
    const named = state.images[image];
    if (named !== undefined) state.images[imageDigest] ??= { ...named, name: imageDigest };
  }
};

/** Returns the files with which the next container of this name begins, if there are any. */
export const awaitedReplica = (
  { state }: Cluster,
  { restored, spec }: Service,
  name: string,
): RestoredReplica | undefined =>
  restored?.templateDigest === spec?.template?.imageDigest
    ? restored?.list.find(
        (one) => one.name === name && !one.created && state.images[one.imageDigest] !== undefined,
      )
    : undefined;

/** Returns a replica's specification in the form that can be compared with a template. */
export function asMadeOfTemplate(
  { history, restored }: Service,
  serviceRevision: number,
  spec: ContainerSpec,
): ContainerSpec {
  const isRestored = restored?.list.some(({ imageDigest }) => imageDigest === spec.imageDigest) === true;
  // A replica that was restarted by hand has later versions of its secrets than its revision.
  const hasVersions = spec.secrets[0]?.version !== undefined;
  if (!isRestored && !hasVersions && !isIsolated(spec)) return spec;
  const made = history.find(({ revision }) => revision === serviceRevision)?.template;
  return {
    ...ContainerSpec.fromPartial(spec),
    imageDigest: isRestored ? restored.templateDigest : spec.imageDigest,
    secrets: hasVersions && made ? made.secrets : spec.secrets,
    // The project's isolation rule may have added to the limits and the sandbox.
    ...(isIsolated(spec) && made && { limits: made.limits, sandbox: made.sandbox }),
  };
}
