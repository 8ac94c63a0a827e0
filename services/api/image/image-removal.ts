/**
 * Removes images without taking them from what still needs them. The log refuses to remove the image of a container
 * or of a service's present revision. Earlier revisions and kept files need theirs too, and only hosts know of kept
 * files. So such an image loses just its name, and stays under its digest until nothing needs it.
 */

import { setTimeout as delay } from "node:timers/promises";

import type { Logger } from "pino";

import { GodwitError } from "../../../shared/error.ts";
import type { ListKeptResponse } from "../../../proto/gen/godwit/v1/kept.ts";
import { NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { imageOf, isDown, type Scheduler } from "../../../scheduler/mod.ts";

/** Images without a name are looked at this often. Hosts are asked again only after a change, or a longer time. */
const LOOK_MS = 2_000;
const ASK_AGAIN_MS = 60_000;
/** Longest wait for hosts that are still removing a container, and the time between two looks at them. */
const TIDY_WITHIN_MS = 10_000;
const TIDY_LOOK_MS = 100;

type Named = Pick<ContainerSpec, "image" | "imageDigest"> | undefined;
type ListKept = () => Promise<Pick<ListKeptResponse, "copies" | "silent">>;

export class ImageRemoval {
  readonly #scheduler: Scheduler;
  readonly #listKept: ListKept;

  constructor(scheduler: Scheduler, listKept: ListKept) {
    this.#scheduler = scheduler;
    this.#listKept = listKept;
  }

  #nameOf(spec: Named): string | undefined {
    return spec && imageOf({ state: this.#scheduler.state() }, spec)?.name;
  }

  /** Returns why images are needed by containers and services, by the images' names. */
  #users(): Map<string | undefined, string> {
    const { containers, jobs, services } = this.#scheduler.state();
    const users = new Map<string | undefined, string>();
    for (const [name, { history }] of Object.entries(services))
      for (const { template } of history) users.set(this.#nameOf(template), `a rollback of ${name} needs it`);
    for (const [name, { spec }] of Object.entries(jobs))
      users.set(this.#nameOf(spec?.template), `the job ${name} needs it`);
    for (const { spec } of Object.values(containers)) users.set(this.#nameOf(spec), `${spec?.name} uses it`);
    return users;
  }

  /** Asks the hosts, and returns a function that says why an image is or may be needed. */
  async #needs(): Promise<(name: string) => string | undefined> {
    // The log is read first: a host keeps a container's files before the log forgets that container.
    const users = this.#users();
    const runtime = this.#scheduler.runtime();
    const [away] =
      Object.entries(this.#scheduler.state().nodes).find(
        ([name, node]) =>
          !isDown(node) &&
          (node.state !== NodeState.READY || runtime.node(name)?.hasCountedKept?.() === false),
      ) ?? [];
    const { copies, silent } = await this.#listKept();
    const unknown = away === undefined ? silent[0] : `${away} has not reported its kept files`;
    return (name) => {
      const kept = copies.find(({ copy }) => this.#nameOf(copy?.spec) === name);
      const byKept = kept
        ? `the kept files ${kept.copy?.id} need it`
        : unknown && `kept files may need it: ${unknown}`;
      return users.get(name) ?? byKept;
    };
  }

  /** Throws if a container uses the image. */
  check(name: string): void {
    const user = Object.values(this.#scheduler.state().containers).find(
      ({ spec }) => this.#nameOf(spec) === name,
    );
    if (user !== undefined)
      throw new GodwitError("refused", `image ${name} is used by ${user.spec?.name}: remove that first`);
  }

  /** Waits for hosts to clean up: a move's target deletes its partial copy shortly after the container has left the log. */
  async #untilHostsAreTidy(): Promise<void> {
    const isTidying = (): boolean =>
      Object.entries(this.#scheduler.state().nodes).some(
        ([name, { state }]) =>
          state === NodeState.READY && this.#scheduler.runtime().node(name)?.hasCountedKept?.() === false,
      );
    const deadlineMs = performance.now() + TIDY_WITHIN_MS;
    while (isTidying() && performance.now() < deadlineMs) await delay(TIDY_LOOK_MS);
  }

  /** Returns a notice if the image stays under its digest. */
  async remove(name: string): Promise<string | undefined> {
    await this.#untilHostsAreTidy();
    const why = (await this.#needs())(name);
    const digest = this.#scheduler.state().images[name]?.digest;
    if (why !== undefined && name === digest) throw new GodwitError("refused", `image ${name} stays: ${why}`);
    await this.#scheduler.images.remove(name, why === undefined ? undefined : true);
    return why && `${name} stays as ${digest?.slice(0, 19)} while ${why}`;
  }

  #unusedNameless(): string[] {
    const nameless = Object.values(this.#scheduler.state().images).filter(
      ({ digest, name }) => name === digest,
    );
    const users = nameless.length === 0 ? undefined : this.#users();
    return nameless.flatMap(({ name }) => (users?.has(name) ? [] : name));
  }

  /** Removes the images without a name that nothing needs any more. */
  async sweep(): Promise<void> {
    const unused = this.#unusedNameless();
    if (unused.length === 0) return;
    const needs = await this.#needs();
    for (const name of unused)
      if (needs(name) === undefined && name in this.#scheduler.state().images)
        await this.#scheduler.images.remove(name);
  }

  /** Sweeps whenever this scheduler leads, until the signal aborts. */
  async keepSweeping(logger: Logger, signal: AbortSignal): Promise<void> {
    let last = { names: "", atMs: 0 };
    while (await delay(LOOK_MS, true, { signal, ref: false }).catch(() => false)) {
      const names = this.#scheduler.leads ? this.#unusedNameless().join() : "";
      if (names === last.names && performance.now() - last.atMs < ASK_AGAIN_MS) continue;
      last = { names, atMs: performance.now() };
      if (names !== "")
        await this.sweep().catch((err: unknown) => logger.warn({ err }, "could not remove unused images"));
    }
  }
}
