/** Completes the specification of a new container with what depends on the cluster. */

import { Feature } from "../../../proto/contract/sandbox.ts";
import { type ContainerSpec, Networking } from "../../../proto/gen/godwit/v1/spec.ts";
import { needsBoundFiles } from "../../../proto/settings/check/secrets.ts";
import type { Cluster } from "../../state/cluster.ts";
import { defaultFileSystem } from "../../state/default-file-system.ts";

/** Makes the disk size a quota, if every host can enforce one. */
export function withDiskQuota(spec: ContainerSpec, { state }: Cluster): ContainerSpec {
  if (!spec.limits?.diskBytes) return spec;
  const isEverywhere = Object.values(state.nodes).every(({ info }) =>
    info?.features.includes(Feature.diskQuota),
  );
  if (!isEverywhere) return spec;
  // A spec that already has a quota keeps its file system: it may come with files, and small files need more room on XFS.
  const isOnXfs = !spec.limits.diskEnforced && defaultFileSystem(state, spec.limits.diskBytes) === "xfs";
  return { ...spec, limits: { ...spec.limits, diskEnforced: true, ...(isOnXfs ? { diskOnXfs: true } : {}) } };
}

/** Gives the container outbound access and a resolver. */
export const withNetworking = (spec: ContainerSpec): ContainerSpec => ({
  ...spec,
  networking: spec.networking ?? Networking.create(),
});

export function withSecretFiles(spec: ContainerSpec): ContainerSpec {
  const isBound = needsBoundFiles(spec);
  return { ...spec, secrets: spec.secrets.map((mount) => ({ ...mount, bound: isBound || undefined })) };
}
