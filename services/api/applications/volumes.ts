/** Creates and grows the named volumes of an application. A file never shrinks a volume or drops its replica. */

import { DEFAULT_VOLUME_BYTES } from "../../../proto/contract/applications.ts";
import { fileSystemOf } from "../../../proto/contract/volumes.ts";
import type { SettingChange } from "../../../proto/gen/godwit/v1/api.ts";
import type { CreateVolumeRequest } from "../../../proto/gen/godwit/v1/volume.ts";
import { type DeepReadonlyState, formatBytes, isReplicaVolume } from "../../../scheduler/mod.ts";
import { GodwitError } from "../../../shared/error.ts";
import { withFullNames } from "../access/own-names.ts";
import type { Pass } from "./pass.ts";
import { namedMounts, type WantedVolume } from "./wanted.ts";
import { defaultCopies } from "../../../scheduler/mod.ts";

type Part = WantedVolume;
type Present = DeepReadonlyState["volumes"][string];

export async function convergeVolumes(pass: Pass): Promise<void> {
  for (const part of pass.wanted.volumes.filter(({ external }) => !external))
    await pass.attempt(part, () => {
      const present = pass.target.state().volumes[part.name];
      if (present === undefined) return create(pass, part);
      return present.importing || part.earlier !== undefined
        ? fillAgain(pass, part, present)
        : grow(pass, part, present);
    });
}

const requestOf = ({ target, wanted }: Pass, { name, spec }: Part, node: string): CreateVolumeRequest => ({
  ...{ name, project: wanted.project, node, fileSystem: spec.fileSystem },
  ...{
    sizeBytes: spec.sizeBytes || DEFAULT_VOLUME_BYTES,
    copies: spec.copies || defaultCopies(target.state(), wanted.project),
  },
});

async function create(pass: Pass, part: Part): Promise<void> {
  const { target } = pass;
  const { filled } = part.spec;
  if (filled && pass.rehearsal === undefined)
    throw new GodwitError("refused", `the volume ${part.name} was just removed by somebody else`);
  const request = requestOf(pass, part, filled ? nodeFor(pass, part) : "");
  await target.volumes.create(request, filled);
  const settings = [
    { name: "size", before: "", after: formatBytes(request.sizeBytes) },
    { name: "copies", before: "", after: request.copies > 1 ? String(request.copies) : "" },
    { name: "fileSystem", before: "", after: request.fileSystem ?? "" },
  ].filter(({ after }) => after !== "");
  if (!filled) return pass.change(part, "create", { settings });
  await target.volumes.change({ name: part.name, imported: true });
  const fill = { ...request, node: target.state().volumes[part.name]?.node ?? "" };
  pass.change(part, "create", {
    settings,
    fill,
    earlier: part.earlier,
    otherConfigs: part.otherConfigs ?? [],
  });
}

async function fillAgain(pass: Pass, part: Part, { id, node }: Present): Promise<void> {
  if (!part.spec.filled || pass.rehearsal === undefined || pass.means.volumes.isFilling(id))
    throw new GodwitError("refused", `the import of the volume ${part.name} has not finished`);
  await pass.target.volumes.change({ name: part.name, imported: true });
  pass.change(part, "update", {
    fill: requestOf(pass, part, part.earlier ? nodeFor(pass, part) : node),
    earlier: part.earlier,
    otherConfigs: part.otherConfigs ?? [],
  });
}

async function grow(pass: Pass, part: Part, present: Present): Promise<void> {
  const { copies, fileSystem, name, sizeBytes } = part.spec;
  const keeps = (what: string): void => pass.notice(part, `the volume ${name} keeps ${what}`);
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
  pass.change(part, settings.length > 0 ? "update" : "none", { settings });
}

/**
 * A volume is filled before its containers are placed, and then decides where they run. So it goes to the node of the
 * other volumes that they mount, or else to one on which they fit. An empty result leaves the choice to the scheduler.
 */
function nodeFor({ target, wanted }: Pass, { earlier, name: volume }: Part): string {
  const group = new Set([volume]);
  const users = new Set<(typeof wanted.services | typeof wanted.jobs)[number]>();
  for (const name of group)
    for (const part of [...wanted.services, ...wanted.jobs]) {
      const shared = namedMounts(part.kind, part.spec.template).map((mount) => mount.name);
      const isOwn = part.spec.template?.volumes.some((one) => isReplicaVolume(name, part.name, one.name));
      if (!shared.includes(name) && !(isOwn && shared.length > 0)) continue;
      users.add(part);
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
