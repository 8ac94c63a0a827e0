/** `volume`: creates, lists, changes and removes volumes and their snapshots. */

import { setTimeout as delay } from "node:timers/promises";

import { GodwitError } from "../../../shared/error.ts";
import type {
  CreateVolumeRequest,
  MoveVolumeRequest,
  UpdateVolumeRequest,
  VolumeInfo,
  VolumeSnapshotRequest,
} from "../../../proto/gen/godwit/v1/volume.ts";
import { type OutputFormat, printFields, printJson, printList } from "../output.ts";
import { formatBytes, formatDuration } from "../../../shared/text/quantity.ts";
import { remark, say } from "../../local/say.ts";
import { patiently } from "../patience.ts";
import { waitInterruptibly } from "../interruptible.ts";
import { lookUpAll } from "../several-names.ts";
import { snapshotColumns, snapshotRow, volumeColumns, volumeFields, volumeRow } from "../shape/volume.ts";
import { openFile, packForVolume, importVolume } from "../../local/upload.ts";
import { connectApi } from "../../local/connect.ts";

const LONGEST_MOVE_MS = 6 * 3_600_000;
const LOOK_EVERY_MS = 500;

interface Options {
  readonly api?: string;
  readonly output: OutputFormat;
}

function tell(info: VolumeInfo, { output }: Options, text: string): void {
  if (output === "json") printJson(volumeRow(info));
  else say(text);
  for (const notice of info.notices) remark(`notice: ${notice}`);
}

export async function createVolume(
  request: CreateVolumeRequest,
  options: Options & { readonly from?: string },
): Promise<void> {
  using api = await connectApi(options.api);
  const info =
    options.from === undefined
      ? await api.call("createVolume", request)
      : await importVolume(
          api,
          request,
          (await openFile(options.from)) ?? (await packForVolume(options.from)),
        );
  const node = info.volume?.node ? ` on ${info.volume.node}` : "";
  tell(info, options, `${info.volume?.name} created${node}: ${formatBytes(request.sizeBytes)}`);
}

export async function listVolumes(options: Options): Promise<void> {
  using api = await connectApi(options.api);
  const { volumes } = await api.call("listVolumes", {});
  await printList(options.output, volumes, volumeColumns(Date.now()), volumeRow);
  for (const fault of new Set(volumes.map((one) => one.fault))) if (fault !== "") remark(fault);
}

export async function inspectVolume(name: string, options: Options): Promise<void> {
  using api = await connectApi(options.api);
  const info = await api.call("inspectVolume", { name });
  if (options.output === "json") return printJson(volumeRow(info));
  await printFields(volumeFields(info, Date.now()));
  if (info.fault !== "") remark(info.fault);
}

export async function updateVolume(request: UpdateVolumeRequest, options: Options): Promise<void> {
  using api = await connectApi(options.api);
  const info = await api.call("updateVolume", request);
  const { copies = 1, name = "", sizeBytes = 0 } = info.volume ?? {};
  const of = request.fileSystem === undefined ? "" : ` of ${request.fileSystem}`;
  tell(info, options, `${name} has ${formatBytes(sizeBytes)}${of}${copies > 1 ? " and a replica" : ""}`);
}

export async function moveVolume(request: MoveVolumeRequest, options: Options): Promise<void> {
  using api = await connectApi(options.api);
  let info = await api.call("moveVolume", request);
  const name = info.volume?.name ?? "";
  const hint = (): string => `the move continues; 'godwit volume move ${name} --cancel' calls it off`;
  await waitInterruptibly(hint, (interrupted) =>
    patiently({ hint, limitMs: LONGEST_MOVE_MS }, interrupted, async (signal, waitsFor) => {
      while (info.volume?.move !== undefined) {
        waitsFor(`${name} is being copied from ${info.volume.node} to ${info.volume.replicaNode}`);
        await delay(LOOK_EVERY_MS, undefined, { signal });
        info = await api.call("inspectVolume", { name });
      }
    }),
  );
  const { moveError = "", node = "" } = info.volume ?? {};
  if (request.node === "") return tell(info, options, `${name} stays on ${node}`);
  if (moveError !== "") throw new GodwitError("refused", `${name} stays on ${node}: ${moveError}`);
  tell(info, options, `${name} moved to ${node}`);
}

export async function removeVolumes(
  names: readonly string[],
  options: Pick<Options, "api"> & { readonly now: boolean },
): Promise<void> {
  using api = await connectApi(options.api);
  const found = await lookUpAll(names, {
    kind: "volume",
    hint: "'godwit volume ls' lists them",
    list: async () => (await api.call("listVolumes", {})).volumes.flatMap(({ volume }) => volume ?? []),
    label: ({ name }) => name,
  });
  for (const name of found) {
    const { keepSeconds, keptCopy, notices } = await api.call("removeVolume", { name, now: options.now });
    for (const notice of notices) remark(`notice: ${notice}`);
    say(`${name} removed`);
    if (keptCopy !== "")
      remark(
        `its files are kept for ${formatDuration(keepSeconds * 1_000)}: 'godwit kept restore ${keptCopy}' brings them back`,
      );
  }
}

export async function listVolumeSnapshots(name: string, options: Options): Promise<void> {
  using api = await connectApi(options.api);
  const { fault, snapshots } = await api.call("inspectVolume", { name });
  if (fault !== "") throw new GodwitError("unavailable", fault);
  await printList(options.output, snapshots, snapshotColumns(Date.now()), snapshotRow);
}

const CHANGES = {
  create: ["createVolumeSnapshot", "taken"],
  restore: [
    "restoreVolumeSnapshot",
    "restored; the replaced files are in the snapshot before-restore; 'godwit kept ls' lists those of earlier restores too",
  ],
  rm: ["removeVolumeSnapshot", "removed"],
} as const;

export async function changeVolumeSnapshot(
  verb: keyof typeof CHANGES,
  request: VolumeSnapshotRequest,
  options: Options,
): Promise<void> {
  using api = await connectApi(options.api);
  const [call, done] = CHANGES[verb];
  tell(await api.call(call, request), options, `snapshot ${request.snapshot} of ${request.name} ${done}`);
}
