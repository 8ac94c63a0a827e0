/** `commit` and `clone`. */

import { randomBytes } from "node:crypto";
import { specOfCopy } from "../../../proto/contract/spec-copy.ts";
import { isVolume } from "../../../proto/contract/volumes.ts";
import type { CopySnapshotRequest, CopySnapshotResponse } from "../../../proto/gen/godwit/v1/backup.ts";
import type { CommitProgress, CommitRequest } from "../../../proto/gen/godwit/v1/commit.ts";
import { ContainerSpec, type Image } from "../../../proto/gen/godwit/v1/spec.ts";
import type { ApiClient } from "../../client/api-client.ts";
import { printJson, type OutputFormat } from "../output.ts";
import { lastOf, required } from "../progress-stream.ts";
import { formatBytes } from "../../../shared/text/quantity.ts";
import { remark, say } from "../../local/say.ts";
import { reportRun, type RunOptions } from "./run.ts";
import { connectApi } from "../../local/connect.ts";

async function committed(api: ApiClient, request: CommitRequest): Promise<CommitProgress & { image: Image }> {
  const last = await lastOf<CommitProgress>(api, request.image, (stub) => stub.commitContainer(request));
  for (const notice of last.notices) remark(`notice: ${notice}`);
  return { ...last, image: required(last.image) };
}

export async function commit(
  request: CommitRequest,
  options: { readonly api?: string; readonly output: OutputFormat },
): Promise<void> {
  using api = await connectApi(options.api);
  const { blackoutMs, bytes, image } = await committed(api, request);
  const { digest, name } = image;
  const frozen = blackoutMs === 0 ? "" : `; ${request.nameOrId} was frozen for ${Math.ceil(blackoutMs)} ms`;
  if (options.output === "json") printJson({ name, digest, layerBytes: bytes, blackoutMs });
  else say(`${name} committed: ${digest.slice(0, 19)}, ${formatBytes(bytes)} in a new layer${frozen}`);
}

async function copied(api: ApiClient, request: CopySnapshotRequest): Promise<CopySnapshotResponse> {
  await api.findLeader();
  const [files] = await Array.fromAsync(
    api.stub.copySnapshot(request) as AsyncIterable<CopySnapshotResponse>,
  );
  return required(files);
}

/** A clean-up that fails must not hide the outcome of the command. */
async function orSay(cleanUp: Promise<unknown>, command: string): Promise<void> {
  await cleanUp.catch(() => remark(`notice: could not clean up; run 'godwit ${command}'`));
}

/** Copies the current files and volumes through a snapshot, so that they are consistent with each other. */
async function copiedNow(
  api: ApiClient,
  request: Omit<CopySnapshotRequest, "name">,
): Promise<CopySnapshotResponse> {
  const snapshot = { container: request.container, name: `clone-${randomBytes(4).toString("hex")}` };
  await lastOf<CommitProgress>(api, request.newContainer, (stub) => stub.createSnapshot(snapshot));
  try {
    return await copied(api, { ...request, ...snapshot });
  } finally {
    await orSay(api.call("removeSnapshot", snapshot), `snapshot rm ${snapshot.container} ${snapshot.name}`);
  }
}

export async function clone(
  nameOrId: string,
  name: string,
  options: RunOptions & { readonly node: string; readonly from: string },
): Promise<void> {
  using api = await connectApi(options.api);
  const { spec: original = ContainerSpec.create() } = await api.call("inspectContainer", { nameOrId });
  const spec = specOfCopy(original, name, options.node);
  // Refuse a name that is invalid or taken before any files are copied. The plan needs an image, but the
  // original's may have lost its name since. With volumes, the API makes the plan.
  const { images } = await api.call("listImages", {});
  const hasVolumes = original.volumes.some(isVolume);
  if (!hasVolumes && images.some((image) => image.name === spec.image)) await api.call("planRun", { spec });
  const request = { container: nameOrId, newContainer: name, node: options.node };
  let files: Pick<ContainerSpec, "image" | "volumes">;
  if (options.from !== "") files = await copied(api, { ...request, name: options.from });
  else if (hasVolumes) files = await copiedNow(api, request);
  else {
    const { image } = await committed(api, { nameOrId, image: `clone/${name}`, config: undefined });
    files = { image: image.name, volumes: spec.volumes };
  }
  if (original.ports.length > 0)
    remark(`notice: ${name} publishes no ports; 'godwit update ${name} --publish' adds them`);
  if (original.routing !== undefined)
    remark(`notice: ${name} has no routes; 'godwit update ${name} --route' adds them`);
  const recorded = await api.call("run", { spec: { ...spec, ...files } }).catch(async (error: unknown) => {
    // If the container was created after all, the API refuses to remove what it uses.
    for (const volume of files.volumes.filter(isVolume))
      await orSay(api.call("removeVolume", { name: volume.name, now: true }), `volume rm ${volume.name}`);
    await orSay(api.call("removeImage", { name: files.image }), `image rm ${files.image}`);
    throw error;
  });
  await reportRun(api, recorded, options);
}
