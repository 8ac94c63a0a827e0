/** Prepares a restore before its dump is here. */

import { closeSync, openSync } from "node:fs";

import { Admission } from "../admission/admission.ts";
import { CriuSession } from "../../criu/criu-session.ts";
import { planFile } from "../../criu/restore-plan.ts";
import { OutputPipes } from "../../runtime/container/output-pipes.ts";
import { isGuest, rootIdOf } from "../../model/guest.ts";
import { type ContainerRuntime } from "../../runtime/container/runtime.ts";
import type { MigrationHost } from "../migration-host.ts";
import type { ContainerRecord } from "../../model/record.ts";
import { limitNetwork } from "../../runtime/limits/net-rate.ts";
import { holdClosings } from "../../runtime/network/closings.ts";

/** Everything that a restore needs and that can be prepared without the dump: cgroups, network and a waiting CRIU. */
export class RestorePlace implements AsyncDisposable {
  readonly session: CriuSession;
  readonly pipes: OutputPipes;
  readonly placeholderPid: number;
  readonly admission: Admission;
  #closed = false;

  private constructor(
    session: CriuSession,
    pipes: OutputPipes,
    placeholderPid: number,
    admission: Admission,
  ) {
    this.session = session;
    this.pipes = pipes;
    this.placeholderPid = placeholderPid;
    this.admission = admission;
  }

  static async prepare(
    host: MigrationHost,
    runtime: ContainerRuntime,
    record: ContainerRecord,
    signal: AbortSignal,
  ): Promise<RestorePlace> {
    using opened = new DisposableStack();
    const pipes = opened.use(new OutputPipes());
    const placeholderPid = await runtime.createPlaceholder(record, pipes, signal);
    const admission = Admission.prepare(runtime.paths, placeholderPid, host.criuVersion, record.spec);
    await runtime.plug(record);
    if (!runtime.sleeper.isListening) await holdClosings(runtime.attachment);
    // CRIU's own processes start in the container's cgroups, where its limits would slow them down.
    runtime.cgroup.liftLimits();
    // If this host cannot set these, the move must fail before the switch.
    const { cpuset, netRate } = record.spec.limits ?? {};
    if (cpuset) runtime.cgroup.pinTo(cpuset);
    if (netRate) await limitNetwork(runtime.attachment, netRate);
    using lent = new DisposableStack();
    const lend = (path: string): number => lent.adopt(openSync(path, "r"), closeSync);
    const inherit = [lend(runtime.attachment.namespacePath), pipes.writeStdout, pipes.writeStderr];
    const guest = isGuest(record.spec)
      ? { userNamespace: runtime.paths.userNamespace, faultDeviceIndex: inherit.length }
      : undefined;
    if (guest !== undefined) inherit.push(lend("/dev/userfaultfd"));
    const session = await CriuSession.start({
      criuPath: host.criuPath,
      without: host.config.withoutShortcuts,
      inherit,
      correctionsLibrary: host.criuCorrections,
      crowdLibrary: host.crowdTools?.library,
      place: { networkNamespace: runtime.attachment.namespacePath, rootId: rootIdOf(record.spec) },
      namespacesLibrary: record.spec.sandbox === undefined ? undefined : host.criuNamespaces,
      guest,
      planFile: planFile(runtime.paths.images),
      cgroupProcs: runtime.cgroup.procsFiles,
      // When the lease ends, these processes are frozen too. By the time it is renewed, the cluster may
      // have gone on without this host, so they must be killed then.
      killedIn: host.cgroups.ownFreezerProcs,
    });
    opened.move();
    return new RestorePlace(session, pipes, placeholderPid, admission);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    await this.session[Symbol.asyncDispose]();
    this.pipes[Symbol.dispose]();
  }
}
