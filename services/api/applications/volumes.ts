/** Creates and grows the named volumes of an application. A file never shrinks a volume or drops its replica. */

import { APPLICATION_VOLUME_BYTES } from "../../../proto/contract/applications.ts";
import { fileSystemOf } from "../../../proto/contract/volumes.ts";
import type { SettingChange } from "../../../proto/gen/godwit/v1/api.ts";
import type { CreateVolumeRequest } from "../../../proto/gen/godwit/v1/volume.ts";
import {
  type DeepReadonlyState,
  defaultCopies,
  formatBytes,
  isReplicaVolume,
} from "../../../scheduler/mod.ts";
import { GodwitError } from "../../../shared/error.ts";
import { withFullNames } from "../access/own-names.ts";
import type { Pass } from "./pass.ts";
import { namedMounts, type WantedVolume } from "../components/wanted.ts";

type Present = DeepReadonlyState["volumes"][string];

export async function convergeVolumes(pass: Pass): Promise<void> {
  for (const volume of pass.wanted.volumes.filter(({ external }) => !external))
    await pass.attempt(volume, () => {
      const present = pass.target.state().volumes[volume.name];
      if (present === undefined) return create(pass, volume);
      return present.importing || volume.earlier !== undefined
        ? fillAgain(pass, volume, present)
        : grow(pass, volume, present);
    });
}

const requestOf = (
  { target, wanted }: Pass,
  { name, spec }: WantedVolume,
  node: string,
): CreateVolumeRequest => ({
  ...{ name, project: wanted.project, node, fileSystem: spec.fileSystem },
  ...{
    sizeBytes: spec.sizeBytes || APPLICATION_VOLUME_BYTES,
    copies: spec.copies || defaultCopies(target.state(), wanted.project),
  },
});

async function create(pass: Pass, volume: WantedVolume): Promise<void> {
  const { target } = pass;
  const { filled } = volume.spec;
  if (filled && pass.dryRun === undefined)
    throw new GodwitError("refused", `the volume ${volume.name} was just removed by somebody else`);
  const request = requestOf(pass, volume, filled ? nodeFor(pass, volume) : "");
  await target.volumes.create(request, filled);
  const settings = [
    { name: "size", before: "", after: formatBytes(request.sizeBytes) },
    { name: "copies", before: "", after: request.copies > 1 ? String(request.copies) : "" },
    { name: "fileSystem", before: "", after: request.fileSystem ?? "" },
  ].filter(({ after }) => after !== "");
  if (!filled) return pass.change(volume, "create", { settings });
  await target.volumes.change({ name: volume.name, imported: true });
  const fill = { ...request, node: target.state().volumes[volume.name]?.node ?? "" };
  pass.change(volume, "create", {
    settings,
    fill,
    earlier: volume.earlier,
    otherConfigs: volume.otherConfigs ?? [],
  });
}

async function fillAgain(pass: Pass, volume: WantedVolume, { id, node }: Present): Promise<void> {
  if (!volume.spec.filled || pass.dryRun === undefined || pass.means.volumes.isFilling(id))
    throw new GodwitError("refused", `the import of the volume ${volume.name} has not finished`);
  await pass.target.volumes.change({ name: volume.name, imported: true });
  pass.change(volume, "update", {
    fill: requestOf(pass, volume, volume.earlier ? nodeFor(pass, volume) : node),
    earlier: volume.earlier,
    otherConfigs: volume.otherConfigs ?? [],
  });
}

async function grow(pass: Pass, volume: WantedVolume, present: Present): Promise<void> {
  const { copies, fileSystem, name, sizeBytes } = volume.spec;
  const keeps = (what: string): void => pass.notice(volume, `the volume ${name} keeps ${what}`);
  if (fileSystem !== undefined && fileSystem !== fileSystemOf(present))
    keeps(`${fileSystemOf(present)}: "godwit volume convert ${name} ${fileSystem}" changes that`);
  if (sizeBytes > 0 && sizeBytes < present.sizeBytes)
    keeps(`its ${formatBytes(present.sizeBytes)}: "godwit volume resize" makes it smaller`);
  if (copies > 0 && copies < present.copies) keeps(`its replica: "godwit volume copies ${name} 1" drops it`);
  const change = {
    ...(sizeBytes > present.sizeBytes && { sizeBytes }),
    ...(copies > present.copies && { copies }),
  };
  const settings: SettingChange[] = [];
  if (change.sizeBytes !== undefined)
    settings.push({ name: "size", before: formatBytes(present.sizeBytes), after: formatBytes(sizeBytes) });
  if (change.copies !== undefined)
    settings.push({ name: "copies", before: String(present.copies), after: String(copies) });
  if (settings.length > 0) await pass.target.volumes.change({ name, imported: false, ...change });
  pass.change(volume, settings.length > 0 ? "update" : "none", { settings });
}

/**
 * A volume is filled before its containers are placed, and then decides where they run. So it goes to the node of the
 * other volumes that they mount, or else to one on which they fit. An empty result leaves the choice to the scheduler.
 */
function nodeFor({ target, wanted }: Pass, { earlier, name: volume }: WantedVolume): string {
  const group = new Set([volume]);
  const users = new Set<(typeof wanted.services | typeof wanted.jobs)[number]>();
  for (const name of group)
    for (const user of [...wanted.services, ...wanted.jobs]) {
      const shared = namedMounts(user.kind, user.spec.template).map((mount) => mount.name);
      const isOwn = user.spec.template?.volumes.some((one) => isReplicaVolume(name, user.name, one.name));
      if (!shared.includes(name) && !(isOwn && shared.length > 0)) continue;
      users.add(user);
      for (const other of shared) group.add(other);
    }
  const isOfUser = (name: string): boolean =>
    users
      .values()
      .some((user) => user.spec.template?.volumes.some((one) => isReplicaVolume(name, user.name, one.name)));
  const placed = Object.values(target.state().volumes).find(
    ({ name, node }) => node !== "" && name !== volume && (group.has(name) || isOfUser(name)),
  );
  if (placed !== undefined) return placed.node;
  if (earlier !== undefined) return earlier.node;
  const templates = [...users].flatMap(({ spec }) => spec.template ?? []);
  const [first] = templates;
  if (first === undefined) return "";
  const constraints = templates.flatMap((one) => one.constraints);
  const probe = { ...first, constraints, name: `volume-probe.${wanted.project}`, volumes: [], secrets: [] };
  try {
    return target.containers.plan(withFullNames(target, probe, undefined, true)).node ?? "";
  } catch (error) {
    // The step for the service or job reports what is wrong with it.
    if (error instanceof GodwitError) return "";
    throw error;
  }
}
