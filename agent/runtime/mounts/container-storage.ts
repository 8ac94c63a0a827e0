/** Mounts, flushes and watches the folders of shared storage that one container uses. They are never copied. */

import { mkdirSync } from "node:fs";

import { GodwitError } from "../../../shared/error.ts";
import { isVolume } from "../../../proto/contract/volumes.ts";
import type { ContainerSpec, VolumeMount } from "../../../proto/gen/godwit/v1/spec.ts";
import type { AgentConfig } from "../../config.ts";
import { mountPointsBelow } from "../../../shared/linux/mountinfo.ts";
import { listFolder } from "../../../shared/linux/proc.ts";
import { type ContainerPaths, volumeFolder } from "../container/paths.ts";
import { askStorage, runOnStorage } from "../../volumes/storage-process.ts";
import { placeOf } from "../container/staging.ts";

/** A storage counts as silent when a call has waited for it this long. */
const SILENT_MS = 5_000;
const PROBE_EVERY_MS = 10_000;

export class ContainerStorage {
  readonly #config: AgentConfig;
  readonly #paths: ContainerPaths;
  readonly #calls = new Set<{ readonly name: string; readonly sinceMs: number }>();
  #probes = new AbortController();
  #probedAtMs = 0;

  constructor(config: AgentConfig, paths: ContainerPaths) {
    this.#config = config;
    this.#paths = paths;
  }

  /** Name of a storage that does not answer; undefined if all do. */
  get silent(): string | undefined {
    return this.#calls.values().find(({ sinceMs }) => performance.now() - sinceMs > SILENT_MS)?.name;
  }

  /** Nothing may be mounted yet. If a storage hangs, this waits until `signal` aborts. */
  async mount(spec: ContainerSpec, signal: AbortSignal): Promise<void> {
    const { node, storage = {} } = this.#config;
    for (const { folder, name, readOnly, target } of this.#foldersOf(spec)) {
      const root = Object.hasOwn(storage, name) ? storage[name] : undefined;
      if (root === undefined) throw new GodwitError("unavailable", `${node} has no storage ${name}`);
      mkdirSync(target, { recursive: true });
      const place = placeOf(spec, this.#paths, target);
      await this.#await(
        name,
        askStorage("mount", { ...place, node, root, folder, isReadOnly: readOnly }, { signal }),
      );
    }
  }

  /** Flushes this host's cached writes to the storage, so that the next host sees them. */
  async flush(spec: ContainerSpec, signal: AbortSignal): Promise<void> {
    for (const { name, target } of this.#foldersOf(spec).filter(({ readOnly }) => !readOnly)) {
      const places = new Set([target, ...(await mountPointsBelow(target))]);
      const { code, stderr } = await this.#await(name, runOnStorage(["sync", "-f", ...places], { signal }));
      if (code !== 0)
        throw new GodwitError("unavailable", `could not write to the storage ${name}: ${stderr.trim()}`);
    }
  }

  /** Finds out from time to time whether the storage still answers. Cheap; called regularly. */
  probe(spec: ContainerSpec): void {
    if (this.#calls.size > 0 || performance.now() - this.#probedAtMs < PROBE_EVERY_MS) return;
    this.#probedAtMs = performance.now();
    const { signal } = this.#probes;
    // No storage client answers statfs from its cache. An error counts as an answer; the container sees it too.
    for (const { name, target } of this.#foldersOf(spec))
      this.#await(name, runOnStorage(["stat", "-f", target], { signal })).catch(() => undefined);
  }

  /** Call this before anything else unmounts the container's folders: the last unmount blocks if the storage hangs. */
  async unmount(): Promise<void> {
    this.#probes.abort();
    this.#probes = new AbortController();
    const { dir, staging } = this.#paths;
    const places = [staging, dir].flatMap((parent) =>
      listFolder(parent).flatMap((name) => (name.startsWith("volume-") ? `${parent}/${name}` : [])),
    );
    // A lazy unmount detaches the mount before it can block. The caller checks what is still mounted.
    await Promise.allSettled(
      places.map((place) =>
        runOnStorage(["umount", "--lazy", "--no-canonicalize", "--internal-only", place]),
      ),
    );
  }

  #foldersOf({ volumes }: ContainerSpec): (VolumeMount & { readonly target: string })[] {
    return volumes.flatMap((mount, index) =>
      isVolume(mount) ? [] : { ...mount, target: volumeFolder(this.#paths, index) },
    );
  }

  async #await<T>(name: string, answer: Promise<T>): Promise<T> {
    const call = { name, sinceMs: performance.now() };
    this.#calls.add(call);
    return await answer.finally(() => this.#calls.delete(call));
  }
}
