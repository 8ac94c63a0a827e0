/**
 * Keeps a host's sleepers and the other users of their volumes apart. A sleep looks at the uses that exist when it
 * begins. A later use first makes itself known, and then wakes the sleepers that do not tolerate it.
 */

import { setTimeout as delay } from "node:timers/promises";

import { isVolume } from "../../../proto/contract/volumes.ts";
import { WakeCause } from "../../../proto/gen/godwit/v1/sleep.ts";
import { GodwitError } from "../../../shared/error.ts";
import { type ContainerRecord, sleepOf } from "../../model/record.ts";
import { tolerates, type VolumeUse } from "../../model/volume-tolerance.ts";

const LOOK_MS = 100;
const EDIT_PATIENCE_MS = 60_000;

interface Sharer {
  readonly record: ContainerRecord | undefined;
  readonly isFallingAsleep: boolean;
  wake(cause: WakeCause): Promise<void>;
}

const usesOf = ({ spec }: ContainerRecord): VolumeUse[] =>
  spec.volumes.flatMap(({ name, readOnly, shared }) =>
    shared ? { volume: name, writes: !readOnly, by: spec.name } : [],
  );

const mounts = (record: ContainerRecord | undefined, volume: string): record is ContainerRecord =>
  record?.spec.volumes.some((mount) => isVolume(mount) && mount.name === volume) === true;

function isDisturbed({ isFallingAsleep, record }: Sharer, use: VolumeUse): boolean {
  if (!mounts(record, use.volume)) return false;
  // A sleeper that has just arrived counts too.
  const sleep = "sleep" in record.status ? record.status.sleep : undefined;
  return sleep === undefined ? isFallingAsleep : !tolerates(sleep.tolerance, use);
}

export class Sharers {
  readonly #all: ReadonlyMap<string, Sharer>;
  readonly #edits = new Set<VolumeUse>();
  readonly #waiting = new Set<string>();

  /** @param all the host's containers by their ids */
  constructor(all: ReadonlyMap<string, Sharer>) {
    this.#all = all;
  }

  /** Returns how others use the container's volumes. Sleepers count, so that no wake has to wait for another. */
  usesBeside(own: ContainerRecord): VolumeUse[] {
    const others = this.#all
      .values()
      .flatMap(({ record }) =>
        record === undefined || record.containerId === own.containerId || record.status.kind === "stopped"
          ? []
          : usesOf(record),
      );
    return [...others, ...this.#edits].filter(({ volume }) => mounts(own, volume));
  }

  /** Whether a sleeper has the volume, which it does not keep mounted. */
  hasSleeper(volume: string): boolean {
    return this.#all
      .values()
      .some(({ record }) => sleepOf(record?.status) !== undefined && mounts(record, volume));
  }

  /** Whether the container's start waits for a sleeper. */
  isWaiting(containerId: string): boolean {
    return this.#waiting.has(containerId);
  }

  /** Resolves when the container may mount its volumes. Its record must already say that it starts. */
  async admit(record: ContainerRecord, signal: AbortSignal, waitsFor: (name: string) => void): Promise<void> {
    this.#waiting.add(record.containerId);
    try {
      await this.#wakeFor(usesOf(record), signal, waitsFor);
    } finally {
      this.#waiting.delete(record.containerId);
    }
  }

  /** Runs `work`, which changes files of the volume, when no sleeper depends on them. */
  async edit(volume: string, signal: AbortSignal, work: () => Promise<void>): Promise<void> {
    const [use, untilMs] = [
      { volume, writes: true, by: '"godwit apply"' },
      performance.now() + EDIT_PATIENCE_MS,
    ];
    this.#edits.add(use);
    try {
      await this.#wakeFor([use], signal, (name) => {
        if (performance.now() > untilMs)
          throw new GodwitError(
            "refused",
            `${name} depends on files of the volume ${volume}, and has not woken: see "godwit why ${name}"`,
          );
      });
      await work();
    } finally {
      this.#edits.delete(use);
    }
  }

  async #wakeFor(
    uses: readonly VolumeUse[],
    signal: AbortSignal,
    waitsFor: (name: string) => void,
  ): Promise<void> {
    for (;;) {
      const sleepers = [...this.#all.values()].filter((one) => uses.some((use) => isDisturbed(one, use)));
      if (sleepers.length === 0) return;
      waitsFor(sleepers[0]?.record?.spec.name ?? "");
      // A sleeper reports its own failure. WakeCause has no value for this reason.
      for (const sleeper of sleepers) void sleeper.wake(WakeCause.UNSPECIFIED);
      await delay(LOOK_MS, undefined, { signal });
    }
  }
}
