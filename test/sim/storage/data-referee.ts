/**
 * Knows every write that a container has seen acknowledged, and checks each deletion and each write against that. It
 * looks at disks and at the log, and never at what agents have noted or reported.
 */

import { describe } from "../../../agent/volumes/snapshot-names.ts";
import { BEFORE_RESTORE, DURING_BACKUP } from "../../../proto/contract/snapshots.ts";
import { type Command, MigrationState, NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import type { Volume } from "../../../proto/gen/godwit/v1/volume.ts";
import { sharersOf, usersBeside, volumesWith } from "../../../scheduler/state/sharing.ts";
import type { SimCluster } from "../cluster.ts";
import type { Machine } from "../machine.ts";
import { type Content, contentsOf, covers, type Folder, placeOf, type Subvolume } from "./disks.ts";

/** Longest time between the moment in which the leader knows of something, and a host's act on an earlier answer. */
const LATE_MS = 40_000;

/** The manual says that a volume keeps this many replaced states, and always the oldest. */
const MAX_REPLACED = 16;

interface Written {
  readonly content: Content;
  readonly generation: number;
  readonly writer: string;
}

export class DataReferee {
  /** Ids of the volumes, kept copies and snapshots ("VOLUME LABEL") whose deletion somebody has asked for. */
  readonly named = new Set<string>();
  /** Ids of the volumes for which somebody has asked for the files of a snapshot. */
  readonly rewound = new Set<string>();
  /** The shortest time for which the log has ever said that files are kept. */
  #keepMs = Infinity;
  readonly #cluster: SimCluster;
  readonly #contents: Content[] = [];
  /** Writes that may be gone, because a copy that had them was deleted by right. */
  readonly #released = new Set<Content>();
  readonly #written = new Map<string, Written>();
  /** For each volume whose replica has taken over, the time of the files that the log has promised. */
  readonly #promised = new Map<string, number>();
  /** Since when the files of each volume have been out of reach. */
  readonly #awaySinceMs = new Map<string, number>();
  /** The sources of moves that are switched, by the ids of their containers. */
  #sources = new Map<string, string>();
  #subvolumes = 0;

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
  }

  newContent(parent: Content | undefined, after: Content["after"] = new Map()): Content {
    const content = { id: this.#contents.length + 1, parent, atMs: this.#cluster.world.nowMs, after };
    this.#contents.push(content);
    return content;
  }
  contentOf(id: number): Content {
    const content = this.#contents[id - 1];
    if (content === undefined) throw new Error(`no files have the number ${id}`);
    return content;
  }
  newSubvolume(content: Content): Subvolume {
    return { id: (this.#subvolumes += 1), content };
  }

  #volume(id: string): Volume | undefined {
    return Object.values(this.#cluster.referee.state.volumes).find((volume) => volume.id === id);
  }

  /** Returns the files that the volume's node has of it. */
  liveOf({ id, node }: Volume): Content | undefined {
    return this.#cluster.kernel.machines.get(node)?.volumes.folders.get(id)?.fileSystem?.live?.content;
  }

  /** Call this after each entry of the log, with its accepted commands. */
  logged(commands: readonly Command[]): void {
    const { kernel, referee, world } = this.#cluster;
    const { containers, keepSeconds, migrations, nodes, volumes } = referee.state;
    if (keepSeconds > 0) this.#keepMs = Math.min(this.#keepMs, keepSeconds * 1_000);
    const { cluster } = referee.replica;
    const idsOf = (user: string): string[] =>
      containers[user] === undefined ? [] : volumesWith(cluster, containers[user]).map(({ id }) => id);
    for (const { command } of commands) {
      if (command?.$case === "allocationPlaced" && command.value.replicaAtMs !== undefined) {
        this.#cluster.count("replica took over");
        const placed = containers[command.value.containerId];
        for (const { id } of placed === undefined ? [] : sharersOf(cluster, placed)) kernel.forgive(id);
        for (const id of idsOf(command.value.containerId)) this.#promised.set(id, command.value.replicaAtMs);
      }
      if (command?.$case !== "volumeTakenOver" && command?.$case !== "volumeRestored") continue;
      const name =
        command.$case === "volumeRestored" ? (command.value.volume?.name ?? "") : command.value.name;
      const users =
        volumes[name] === undefined ? [] : usersBeside(cluster, volumes[name]).map(({ id }) => id);
      const [user] = users;
      for (const one of users) kernel.forgive(one);
      if (command.$case === "volumeTakenOver")
        for (const id of user === undefined ? [volumes[name]?.id ?? ""] : idsOf(user))
          this.#promised.set(id, command.value.replicaAtMs);
    }
    // A container that is back on the source of its move continues without what it has written on the target.
    for (const [user, source] of this.#sources)
      if (containers[user]?.allocation?.node === source)
        for (const id of idsOf(user)) this.#written.delete(id);
    const switched = Object.values(migrations).filter(({ state }) => state === MigrationState.SWITCHED);
    this.#sources = new Map(switched.map(({ containerId, from }) => [containerId, from]));
    for (const volume of Object.values(volumes))
      if (nodes[volume.node]?.state === NodeState.READY && this.liveOf(volume) !== undefined)
        this.#awaySinceMs.delete(volume.id);
      else if (volume.made && !this.#awaySinceMs.has(volume.id))
        this.#awaySinceMs.set(volume.id, world.nowMs);
  }

  /** Lets a running container write to one of its volumes. */
  write(writer: string, mounts: ReadonlyMap<string, Subvolume>, id: string): void {
    const live = mounts.get(id);
    const volume = this.#volume(id);
    if (live === undefined) return;
    const fault = volume === undefined ? undefined : this.#startFault(volume, writer, mounts);
    if (fault !== undefined) this.#cluster.world.violated(fault);
    const others = [...mounts].filter(([other]) => other !== id);
    live.content = this.newContent(
      live.content,
      new Map(others.map(([other, { content }]) => [other, content])),
    );
    this.#written.set(id, { content: live.content, generation: volume?.generation ?? 0, writer });
    this.#cluster.world.trace(`${writer} writes ${live.content.id} to ${id}`);
  }

  /** Returns why the container should not have found these files. */
  #startFault(
    { generation, id, made, name }: Volume,
    writer: string,
    mounts: ReadonlyMap<string, Subvolume>,
  ): string | undefined {
    const [last, found] = [this.#written.get(id), mounts.get(id)?.content];
    if (last === undefined || found === undefined || found === last.content || this.rewound.has(id))
      return undefined;
    // Nobody knows yet that a container has run, so its volume counts as empty. If the writes still exist, they are kept.
    if (found.parent === undefined && (!made || this.#isGone(last.content))) return undefined;
    if (generation === last.generation)
      return `${writer} finds ${name} at ${found.id}, and its last write was ${last.content.id}`;
    const promisedMs = (this.#promised.get(id) ?? Infinity) - this.#cluster.world.epochMs;
    const lost = oldestMissing(last.content, found);
    if (
      lost !== undefined &&
      lost.atMs < promisedMs - 1 &&
      this.#cluster.world.hasTrueClocks &&
      covers(last.content, found)
    )
      return `${name} was promised as it was at ${Math.round(promisedMs)}, and lacks a write of ${Math.round(lost.atMs)}`;
    const behind = [...found.after].find(
      ([other, content]) =>
        last.writer === writer &&
        !this.rewound.has(other) &&
        mounts.has(other) &&
        this.#promised.get(other) === this.#promised.get(id) &&
        !covers(mounts.get(other)?.content, content),
    );
    return behind && `${writer} finds a write in ${name} that followed one which ${behind[0]} lacks`;
  }

  #isGone(content: Content): boolean {
    return !this.#cluster.machines.some(({ volumes }) =>
      volumes.folders
        .values()
        .some(({ fileSystem }) => fileSystem && contentsOf(fileSystem).some((one) => covers(one, content))),
    );
  }

  /** Whether the copy is the only one of writes that nobody has given up. */
  isNeeded(content: Content): boolean {
    return content.parent !== undefined && !this.#released.has(content);
  }

  #release(content: Content): void {
    for (
      let one: Content | undefined = content;
      one !== undefined && !this.#released.has(one);
      one = one.parent
    )
      this.#released.add(one);
  }

  #checkLast(what: string, content: Content): void {
    if (this.isNeeded(content) && this.#isGone(content))
      this.#cluster.world.violated(`${what} had the last copy of write ${content.id}, and nobody named it`);
  }

  liveDeleted(path: string, live: Subvolume): void {
    this.#checkLast(`the live files of ${path}`, live.content);
  }

  snapshotDeleted(path: string, name: string, content: Content): void {
    const { folder, machine, name: id } = placeOf(path);
    const { kind, label, number } = describe(name);
    const left = [...(folder?.fileSystem?.snapshots.keys() ?? [])];
    if (kind !== "user") {
      this.#checkLast(`the mark ${name} of ${path}`, content);
      if (this.#volume(id)?.replicaNode === machine.name && left.length === 0)
        this.#cluster.world.violated(`the replica ${path} has given up its last state`);
      return;
    }
    const next = left.sort().find((other) => other > name && describe(other).label === BEFORE_RESTORE);
    const { world } = this.#cluster;
    const isExpired =
      label === BEFORE_RESTORE && next !== undefined && world.clockMs - describe(next).atMs >= this.#keepMs;
    const isNamed = [`${id} ${label}`, `${id} ${label}-${number}`, `${id}-${number}`].some((key) =>
      this.named.has(key),
    );
    const replaced = left.filter((other) => describe(other).label === BEFORE_RESTORE);
    const isSurplus =
      label === BEFORE_RESTORE && replaced.length >= MAX_REPLACED && replaced.some((one) => one < name);
    if (isNamed || isExpired || isSurplus || label === DURING_BACKUP) return this.#release(content);
    if (
      this.#volume(id)?.node === machine.name &&
      folder?.fileSystem?.live !== undefined &&
      this.#isOnlyThere(name)
    )
      world.violated(`the snapshot ${name} of ${path} is deleted, and nobody named it`);
    this.#checkLast(`the snapshot ${name} of ${path}`, content);
  }

  #isOnlyThere(snapshot: string): boolean {
    return !this.#cluster.machines.some(({ volumes }) =>
      volumes.folders.values().some(({ fileSystem }) => fileSystem?.snapshots.has(snapshot) === true),
    );
  }

  folderDeleted(machine: Machine, name: string, { fileSystem }: Folder): void {
    const { world } = this.#cluster;
    world.trace(`${machine.name} deletes ${name}`);
    if (fileSystem === undefined) return;
    const [id = ""] = name.split(".");
    const contents = contentsOf(fileSystem).filter((content) => this.isNeeded(content));
    const isNamed = this.named.has(name.replace(".replaced-", "-")) || this.named.has(`all of ${id}`);
    const isAway =
      this.#volume(id) !== undefined && world.nowMs - (this.#awaySinceMs.get(id) ?? Infinity) > LATE_MS;
    if (!isNamed && isAway && contents.length > 0)
      world.violated(`${machine.name} deletes ${name} while the volume's own files are out of reach`);
    // The manual says that kept copies expire, and give way to a full disk if they are spare or were removed.
    const volume = this.#volume(id);
    const isReplica = fileSystem.live === undefined;
    // A copy was spare until another host lost its disk, and nobody can know of that at once.
    const justLost = this.#cluster.machines.filter(({ volumes }) => world.nowMs - volumes.sinceMs < LATE_MS);
    const isSpare = isReplica || volume === undefined || justLost.some((one) => one.name === volume.node);
    const wasErasedAsSpare = isReplica && volume === undefined && justLost.length > 0;
    const isExpired = world.nowMs - fileSystem.changedAtMs >= this.#keepMs;
    const isOver = isExpired || wasErasedAsSpare || (machine.volumes.isLow && isSpare);
    // When the time of a removed volume is over, the copies that other hosts still have may follow.
    const endsAll = isExpired && volume === undefined;
    for (const content of contents)
      if (endsAll || ((isNamed || isOver) && this.#isGone(content))) this.#release(content);
      else this.#checkLast(`the folder ${name} of ${machine.name}`, content);
  }
}

/** Returns the first write of `latest` that `copy` lacks. */
export function oldestMissing(latest: Content, copy: Content | undefined): Content | undefined {
  let missing: Content | undefined;
  for (let one = latest; one.parent !== undefined && !covers(copy, one); one = one.parent) missing = one;
  return missing;
}
