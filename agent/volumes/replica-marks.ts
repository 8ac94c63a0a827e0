/**
 * Takes the marks (internal snapshots) that replication sends. A container's volumes must be captured at one point in
 * time, because programs rely on write order: a database's data must not be ahead of its log.
 */

import { attemptAll } from "../../shared/attempt-all.ts";
import { GodwitError } from "../../shared/error.ts";
import type { LocalVolume } from "./local-volume.ts";
import { describe } from "./snapshot-names.ts";
import { type PreparedSnapshot, prepareSnapshot } from "./taking.ts";

interface Mark {
  readonly name: string;
  /** Identifies the live tree that the mark was taken of, and that tree's last change. */
  readonly version: string;
}

const versionOf = async ({ files }: LocalVolume, path: string): Promise<string> =>
  `${files.liveId}.${await files.versionOf(path)}`;

type TakeOne = (volume: LocalVolume, prepared?: PreparedSnapshot) => Promise<Mark>;

export class ReplicaMarks {
  /** When a change was last found, by performance.now(). */
  changedAtMs = -Infinity;
  /** For how long the containers were frozen for the last marks. */
  frozenMs = 0;
  readonly #volumes: readonly LocalVolume[];
  #marks = new Map<LocalVolume, Mark>();

  constructor(volumes: readonly LocalVolume[]) {
    this.#volumes = volumes;
  }

  of(volume: LocalVolume): string {
    return this.#marks.get(volume)?.name ?? "";
  }

  /** Takes new marks. Idle volumes keep their old ones, to avoid writing to two disks every other second. */
  async renew(): Promise<void> {
    const changed: LocalVolume[] = [];
    // The sync also flushes cached writes now, before any freeze.
    for (const volume of this.#volumes) {
      await volume.files.sync();
      if (!(await this.#isPresent(volume))) changed.push(volume);
    }
    const [first] = changed;
    if (first === undefined) return;
    [this.changedAtMs, this.frozenMs] = [performance.now(), 0];
    for (const { room } of changed) await room.prepareMark();
    const areAtomic = this.#volumes.every(({ files }) => files.isAtomic);
    if (areAtomic && changed.length === 1 && (await this.#takeRunning(first))) return;
    await using stack = new AsyncDisposableStack();
    const prepared = new Map<LocalVolume, PreparedSnapshot>();
    for (const volume of this.#volumes) prepared.set(volume, stack.use(await prepareSnapshot(volume)));
    await this.#take(async (takeOne) => {
      const beganMs = performance.now();
      await first.whileStill(async () => {
        await allSettled(
          this.#volumes.map(async (volume) => {
            await takeOne(volume, prepared.get(volume));
            // A full volume was given extra space for its mark; take that back before the container can use it.
            await volume.change(() => volume.enforce());
          }),
        );
      }, this.#volumes);
      this.frozenMs = performance.now() - beganMs;
      return true;
    });
  }

  async #isPresent(volume: LocalVolume): Promise<boolean> {
    const [mark, { files }] = [this.#marks.get(volume), volume];
    const newest = files.snapshots().findLast((name) => describe(name).kind !== "move");
    return (
      mark !== undefined && newest === mark.name && (await versionOf(volume, files.live)) === mark.version
    );
  }

  /** Takes marks without a freeze. Returns whether they are consistent, which holds if only `first` has changed. */
  async #takeRunning(first: LocalVolume): Promise<boolean> {
    const others = this.#volumes.filter((volume) => volume !== first);
    return await this.#take(async (takeOne) => {
      try {
        await takeOne(first);
        for (const other of others)
          if ((await takeOne(other)).version !== this.#marks.get(other)?.version) return false;
        return true;
      } catch (error) {
        if (GodwitError.from(error).code === "exhausted") return false;
        throw error;
      }
    });
  }

  /** @param attempt marks each volume, and returns whether the marks are usable. Only a prepared snapshot may make room. */
  async #take(attempt: (takeOne: TakeOne) => Promise<boolean>): Promise<boolean> {
    const taken = new Map<LocalVolume, Mark>();
    const atMs = Date.now();
    try {
      const isGood = await attempt(async (volume, prepared) => {
        const { files } = volume;
        const name = await (prepared?.take("replica", "", atMs) ??
          volume.change(() => files.prepareChange().then(() => files.take("replica", "", atMs))));
        const mark = { name, version: await versionOf(volume, files.pathOf(name)) };
        taken.set(volume, mark);
        return mark;
      });
      if (isGood) this.#marks = taken;
      return isGood;
    } finally {
      if (this.#marks !== taken)
        await attemptAll(
          [...taken].map(
            ([volume, { name }]) =>
              () =>
                volume.change(() => volume.files.drop(name)),
          ),
        );
    }
  }
}

/** Like Promise.all, but it rejects only after all promises have settled. */
async function allSettled(works: readonly Promise<void>[]): Promise<void> {
  await Promise.allSettled(works);
  await Promise.all(works);
}
