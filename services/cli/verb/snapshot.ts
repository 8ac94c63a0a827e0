/** `snapshot`: takes, lists, restores and removes snapshots of containers. */

import type { SnapshotInfo, SnapshotRequest } from "../../../proto/gen/godwit/v1/backup.ts";
import type { CommitProgress } from "../../../proto/gen/godwit/v1/commit.ts";
import { type Column, type OutputFormat, printJson, printList } from "../output.ts";
import { lastOf, required } from "../progress-stream.ts";
import { formatAge } from "../../../shared/text/quantity.ts";
import { say } from "../../local/say.ts";
import { timeOrNull } from "../../text/words.ts";
import { reportStart, type RunOptions } from "./run.ts";
import { connectApi } from "../../local/connect.ts";

interface Options {
  readonly api?: string;
  readonly output: OutputFormat;
}

export async function createSnapshot(request: SnapshotRequest, options: Options): Promise<void> {
  using api = await connectApi(options.api);
  const { blackoutMs, image } = await lastOf<CommitProgress>(api, request.name, (stub) =>
    stub.createSnapshot(request),
  );
  required(image);
  const frozen = blackoutMs === 0 ? "" : `; it was frozen for ${Math.ceil(blackoutMs)} ms`;
  if (options.output === "json") printJson({ ...request, blackoutMs });
  else say(`snapshot ${request.name} of ${request.container} taken${frozen}`);
}

export async function listSnapshots(container: string, options: Options): Promise<void> {
  using api = await connectApi(options.api);
  const { snapshots } = await api.call("listSnapshots", { container });
  const columns: Column<SnapshotInfo>[] = [
    { title: "CONTAINER", cell: (one) => one.container },
    { title: "NAME", cell: ({ name }) => name },
    { title: "AGE", cell: ({ takenAtMs }) => formatAge(Date.now() - takenAtMs), right: true },
  ];
  await printList(options.output, snapshots, columns, ({ takenAtMs, ...rest }) => ({
    ...rest,
    takenAt: timeOrNull(takenAtMs),
  }));
}

export async function restoreSnapshot(request: SnapshotRequest, options: RunOptions): Promise<void> {
  using api = await connectApi(options.api);
  await api.call("restoreSnapshot", request);
  await reportStart(api, await api.call("inspectContainer", { nameOrId: request.container }), options);
}

export async function removeSnapshot(request: SnapshotRequest, options: Pick<Options, "api">): Promise<void> {
  using api = await connectApi(options.api);
  await api.call("removeSnapshot", request);
  say(`snapshot ${request.name} of ${request.container} removed`);
}
