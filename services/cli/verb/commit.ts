/** `commit` and `clone`. */

import { GodwitError } from "../../../proto/contract/error.ts";
import type { CommitProgress, CommitRequest } from "../../../proto/gen/godwit/v1/commit.ts";
import { ContainerSpec, FailoverPolicy, type Image } from "../../../proto/gen/godwit/v1/spec.ts";
import type { ApiClient } from "../api-client.ts";
import { printJson, type OutputFormat } from "../output.ts";
import { startProgress } from "../progress.ts";
import { formatBytes } from "../quantity.ts";
import { remark, say } from "../say.ts";
import { connectApi } from "../session.ts";
import { run, type RunOptions } from "./run.ts";

async function committed(api: ApiClient, request: CommitRequest): Promise<CommitProgress & { image: Image }> {
  await api.findLeader();
  let last: CommitProgress | undefined;
  {
    using progress = await startProgress();
    for await (last of api.stub.commitContainer(request) as AsyncIterable<CommitProgress>)
      progress.update(last.bytes, 0, request.image);
  }
  if (last?.image === undefined)
    throw new GodwitError("unavailable", "the API ended the commit early; try again");
  for (const notice of last.notices) remark(`notice: ${notice}`);
  return { ...last, image: last.image };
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

export async function clone(
  nameOrId: string,
  name: string,
  options: RunOptions & { readonly node: string },
): Promise<void> {
  using api = await connectApi(options.api);
  const { spec: original = ContainerSpec.create() } = await api.call("inspectContainer", { nameOrId });
  const isImplied = original.failover === FailoverPolicy.AUTO && !original.failoverSaid;
  const failover = isImplied ? FailoverPolicy.UNSPECIFIED : original.failover;
  const noHealthcheck = original.health === undefined;
  const spec = {
    ...original,
    name,
    failover,
    noHealthcheck,
    node: options.node,
    hostname: "",
    ports: [],
    imageDigest: "",
  };
  // Refuse a name that is invalid or taken before any files are copied. The plan needs an image, but the
  // original's may have lost its name since.
  const { images } = await api.call("listImages", {});
  if (images.some((image) => image.name === spec.image)) await api.call("planRun", { spec });
  const { image } = await committed(api, { nameOrId, image: `clone/${name}`, config: undefined });
  if (original.ports.length > 0)
    remark(`notice: ${name} publishes no ports; 'godwit update ${name} --publish' adds them`);
  await run({ ...spec, image: image.name }, options);
}
