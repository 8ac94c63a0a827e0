/**
 * Creates a service with its image, and with the volumes and files of its replicas. The service comes last, so no
 * replica starts before its data is there, and a failure leaves nothing.
 */

import { backupNameOf, volumeInBackupName } from "../../../../proto/contract/backups.ts";
import { GodwitError, messageOf } from "../../../../shared/error.ts";
import { DEFAULT_PROJECT, projectOfSpec } from "../../../../proto/contract/rights.ts";
import { hasSharedVolume, isOwnVolume, isVolume } from "../../../../proto/contract/volumes.ts";
import type { BackupInfo } from "../../../../proto/gen/godwit/v1/backup.ts";
import type { SavedJob, SavedService } from "../../../../proto/gen/godwit/v1/definitions.ts";
import type { Node, RestoredReplica } from "../../../../proto/gen/godwit/v1/log.ts";
import type { Secret } from "../../../../proto/gen/godwit/v1/secret.ts";
import { ServiceSpec } from "../../../../proto/gen/godwit/v1/service.ts";
import { ContainerSpec, type Image } from "../../../../proto/gen/godwit/v1/spec.ts";
import { placeOf, sameValue, versionKey, withoutUnlimited } from "../../../../scheduler/mod.ts";
import { isShared } from "../../access/images.ts";
import { demand } from "../../access/scope.ts";
import { checkPrivileges } from "../../access/specs.ts";
import { volumePart } from "../catalog.ts";
import type { BackupReader } from "../parts.ts";
import { addRestoredImage, keptWords, restoreBackup, sharedAndPresent, withImageOf } from "../restore.ts";
import { importImage } from "../../image/import.ts";
import type { Copying } from "../../service/snapshots.ts";
import { replicaNames } from "./content.ts";
import { backupsByReplica, emptiestNode, replicaBackups, newerWith } from "./replicas.ts";
import type { StoredDefinitions } from "./store.ts";

export interface Restoring extends Copying {
  /** All backups of containers and volumes. */
  readonly backups: readonly BackupInfo[];
  readonly signal: AbortSignal;
  open(backup: BackupInfo): BackupReader;
  readImage(stored: StoredDefinitions, digest: string): AsyncIterable<Buffer>;
}

/** The restore of one service. */
interface Work extends Restoring {
  readonly spec: ServiceSpec;
  readonly template: ContainerSpec;
  /** The digest that the template's image had in the lost cluster. */
  readonly formerDigest: string;
  readonly undo: AsyncDisposableStack;
  readonly notes: string[];
  readonly restored: RestoredReplica[];
  /** The node of each replica whose volumes are there. */
  readonly nodes: string[];
}

/** Clears the fields that a restore may change: an image may get another name, and the versions of secrets start again. */
export const plainTemplate = (template: ContainerSpec | undefined): Partial<ContainerSpec> => ({
  ...template,
  image: "",
  secrets: template?.secrets.map((one) => ({ ...one, version: 0, bound: false })) ?? [],
});

export function isSameService(present: ServiceSpec, saved: SavedService): boolean {
  const plain = (spec: ServiceSpec | undefined) =>
    ServiceSpec.fromPartial({ ...spec, template: plainTemplate(spec?.template) });
  return sameValue(plain(present), plain(saved.spec));
}

async function addImage(
  { scheduler }: Restoring,
  undo: AsyncDisposableStack,
  project: string | undefined,
  image: Image,
): Promise<string> {
  const { isNew, name } = await addRestoredImage(scheduler, project, image);
  // If the service was created after all, the scheduler refuses this.
  if (isNew) undo.defer(() => scheduler.images.remove(name).catch(() => undefined));
  return name;
}

/** Checks that the caller may run the saved template, and restores its image. */
export async function restoreTemplate(
  restoring: Restoring,
  undo: AsyncDisposableStack,
  saved: SavedService | SavedJob,
  stored: StoredDefinitions,
): Promise<ContainerSpec> {
  const former = withoutUnlimited(
    restoring.scheduler.state(),
    saved.spec?.template ?? ContainerSpec.create(),
  );
  demand(former.project || DEFAULT_PROJECT, "run");
  checkPrivileges(former, undefined);
  const image = await restoreImage(restoring, undo, saved, stored);
  // The template has all that it took from its image, so a health check that is missing now was not wanted.
  return { ...former, image, imageDigest: "", noHealthcheck: former.health === undefined };
}

/** Returns the name of the template's image. It is the former one, unless that stands for another image now. */
async function restoreImage(
  restoring: Restoring,
  undo: AsyncDisposableStack,
  { imageProject: project, spec }: SavedService | SavedJob,
  stored: StoredDefinitions,
): Promise<string> {
  const { image: former = "", imageDigest = "" } = spec?.template ?? {};
  const images = () => restoring.scheduler.state().images;
  if (images()[former]?.digest === imageDigest) return former;
  demand(project, "run", `the image ${former}`);
  let name = `restored/${spec?.name}`;
  const add = async (image: Image): Promise<void> => {
    const isFree = isShared({ ...image, name: former }) && images()[former] === undefined;
    const isThere = images()[former]?.digest === image.digest;
    name = isThere
      ? former
      : await addImage(restoring, undo, project, isFree ? { ...image, name: former } : image);
  };
  const header = { name, format: "oci", config: undefined };
  await importImage(
    restoring.settings,
    header,
    restoring.readImage(stored, imageDigest),
    add,
    restoring.signal,
  );
  return name;
}

/** Files that were written on top of another image do not fit. The roll-out would have discarded them, too. */
async function restoreFiles(
  work: Work,
  name: string,
  reader: BackupReader,
  saved: ContainerSpec,
): Promise<boolean> {
  const base = work.scheduler.state().images[work.template.image]?.layers ?? [];
  const add = async (made: Image): Promise<void> => {
    const isOnTop = base.every(({ diffId }, at) => made.layers[at]?.diffId === diffId);
    if (saved.imageDigest !== work.formerDigest && !isOnTop) return;
    const image = await addImage(work, work.undo, projectOfSpec(saved), made);
    work.restored.push({ name, image, imageDigest: made.digest, created: false });
  };
  await withImageOf(work, reader, `restored/${name}`, add, work.signal);
  return work.restored.at(-1)?.name === name;
}

/** Returns false if the volumes exist. They are then left as they are, and the replica uses them. */
async function restoreVolumes(
  work: Work,
  name: string,
  backup: BackupInfo,
  saved: ContainerSpec,
): Promise<boolean> {
  const { scheduler, signal, volumes } = work;
  const { nodes, volumes: present } = scheduler.state();
  const kept = sharedAndPresent(work, saved.volumes);
  work.notes.push(...keptWords(kept).map((words) => `${name}: ${words}`));
  const mounts = saved.volumes.filter((mount) => isVolume(mount) && !kept.includes(mount));
  const found = mounts.flatMap((mount) => present[mount.name] ?? []);
  if (found.length > 0 && (found.length < mounts.length || found.some(({ importing }) => importing)))
    throw new GodwitError(
      "exists",
      `only a part of its volumes is there: remove ${found.map((one) => one.name).join(", ")}`,
    );
  if (found[0] !== undefined) work.nodes.push(found[0].node);
  if (found.length === mounts.length) return found.length === 0;

  const spec = { ...work.template, name, volumes: saved.volumes };
  const fitting = scheduler.containers.plan(spec).nodes.flatMap(({ fits, node }) => (fits ? node : []));
  const place = (node: string, label: string) => placeOf(node, nodes[node] as Node | undefined, label);
  const node = emptiestNode(fitting, work.nodes, work.spec.spread, place) ?? "";
  const sources = new Map<number, () => AsyncIterable<Buffer>>();
  for (const [at, mount] of saved.volumes.entries()) {
    if (!mounts.includes(mount)) continue;
    const others = work.backups.filter(
      ({ container }) => mount.shared || container === backupNameOf(mount.name),
    );
    const newer = newerWith(mount.name, backup, others);
    sources.set(at, () => work.open(newer ?? backup).part(volumePart(mount)));
    if (newer !== undefined)
      work.notes.push(
        `the ${mount.shared ? "shared " : ""}volume ${mount.name} gets its files from the newer backup ${newer.id} of ${newer.container}`,
      );
  }
  await volumes.fillFor(
    { ...spec, node },
    (at) => sources.get(at)?.(),
    signal,
    async () => undefined,
  );
  work.nodes.push(node);
  for (const mount of mounts)
    work.undo.defer(() =>
      volumes.remove({ name: mount.name, now: true }).then(
        () => undefined,
        () => undefined,
      ),
    );
  return true;
}

/** @param runs false if the service was scaled down below this replica, which leaves only its volumes */
async function restoreReplica(work: Work, name: string, backup: BackupInfo, runs: boolean): Promise<string> {
  const reader = work.open(backup);
  const saved = await reader.spec();
  const source = `the backup ${backup.id} of ${new Date(backup.takenAtMs).toISOString().slice(0, 19)}Z`;
  if (projectOfSpec(saved) !== projectOfSpec(work.template))
    return `${name} does not get ${source}, which belongs to the project ${projectOfSpec(saved)}`;
  const newer = work.backups.filter(({ takenAtMs }) => takenAtMs > backup.takenAtMs);
  const heir = newer.find(
    (one) =>
      one.container !== name &&
      volumeInBackupName(one.container) === undefined &&
      one.volumes.some((volume) => backup.volumes.includes(volume)),
  );
  if (!runs && heir !== undefined) return `the volumes of ${name} went to ${heir.container}`;
  if (!(await restoreVolumes(work, name, backup, saved)))
    return `${name} keeps the volumes that exist, and does not get those of ${source}`;
  const passed = newer.findLast(({ container }) => container === backup.container);
  const but =
    passed === undefined
      ? ""
      : `; the newer ${passed.id} ${passed.damage ? "is damaged" : "is of other volumes"}`;
  if (!runs) return `${name} is not among the replicas; its volumes are from ${source}${but}`;
  const hasFiles = await restoreFiles(work, name, reader, saved);
  return `${name} begins with ${source}${hasFiles ? "" : ", without its own files, which are of another image"}${but}`;
}

/** Restores standalone containers that were named like replicas. They come first, so that the service skips those names again. */
async function restoreNamesakes(restoring: Restoring, { namesakes }: SavedService): Promise<string[]> {
  const notes: string[] = [];
  for (const name of namesakes) {
    const backup = restoring.backups.findLast(({ container, damage }) => container === name && damage === "");
    if (backup === undefined || restoring.scheduler.idOf(name) !== undefined) continue;
    const request = { backup: backup.id, name: "", node: "" };
    const kept = await restoreBackup(restoring, restoring.open(backup), request, restoring.signal);
    notes.push(`${name} is a container of its own, and was restored from the backup ${backup.id}`, ...kept);
  }
  return notes;
}

async function restoreReplicas(work: Work, saved: SavedService): Promise<void> {
  const { name: service, replicas } = work.spec;
  const hasVolumes = work.template.volumes.some(isVolume);
  const backups = replicaBackups(work.backups, saved);
  const exists = (name: string): boolean => work.scheduler.idOf(name) !== undefined;
  const single = backups.find(({ container }) => exists(container))?.container;
  if (single !== undefined && hasVolumes)
    throw new GodwitError(
      "exists",
      `there is a container named ${single}: remove it, and the service takes over its volumes`,
    );
  const names = replicaNames(service, replicas, exists);
  const byReplica = backupsByReplica(names, backups, work.template.volumes.some(isOwnVolume));
  // The first backup fills the shared volumes, so that must be the newest. It does so even without any replica.
  const [newest] = hasSharedVolume(work.template) ? backups : [];
  if (newest !== undefined && byReplica.size === 0) byReplica.set(newest.container, newest);
  const first = [...byReplica].flatMap(([name, backup]) => (backup === newest ? name : []));
  for (const name of new Set([...first, ...names, ...byReplica.keys()])) {
    const backup = byReplica.get(name);
    if (backup === undefined) {
      if (hasVolumes) work.notes.push(`${name} has no backup: volumes that do not exist begin empty`);
      continue;
    }
    const note = await restoreReplica(work, name, backup, names.includes(name)).catch((cause: unknown) => {
      throw new GodwitError("refused", `${name}: ${messageOf(cause)}`, { cause });
    });
    work.notes.push(note);
  }
}

/** Returns what each replica begins with. */
export async function restoreService(
  restoring: Restoring,
  saved: SavedService,
  stored: StoredDefinitions,
  earlierSecrets: readonly Secret[],
): Promise<string[]> {
  const { scheduler } = restoring;
  await using undo = new AsyncDisposableStack();
  const template = await restoreTemplate(restoring, undo, saved, stored);
  const spec = ServiceSpec.fromPartial({ ...saved.spec, template });
  scheduler.services.plan([{ spec }]); // throws before any data is copied
  const notes = await restoreNamesakes(restoring, saved);
  const work = {
    ...restoring,
    spec,
    template,
    formerDigest: saved.spec?.template?.imageDigest ?? "",
    undo,
    notes,
    restored: [],
    nodes: [],
  };
  await restoreReplicas(work, saved);
  restoring.signal.throwIfAborted();
  const versions = new Map<string, number>();
  for (const secret of earlierSecrets) {
    versions.set(versionKey(secret), await scheduler.secrets.keepEarlier(secret));
    notes.push(`it gets the earlier value of ${secret.name} that its revision had`);
  }
  try {
    await scheduler.services.apply([{ spec, versions, expectedVersion: 0, restored: work.restored }]);
  } catch (error) {
    // If the outcome is unknown, the service may come into being, and must then find its data.
    if (GodwitError.from(error).retryable || scheduler.state().services[spec.name] !== undefined) undo.move();
    throw error;
  }
  undo.move();
  return notes;
}
