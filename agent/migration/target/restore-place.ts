/** Prepares a restore before its dump is here. */

import { closeSync, openSync } from "node:fs";

import { attemptAll } from "../../../shared/attempt-all.ts";
import { hasUserNamespace, rootIdOf } from "../../model/user-ids.ts";
import { Admission } from "../admission/admission.ts";
import { CriuSession } from "../../criu/criu-session.ts";
import { SocketSetter } from "../../criu/settings/socket-settings.ts";
import { OutputPipes } from "../../runtime/container/output-pipes.ts";
import { type ContainerRuntime } from "../../runtime/runtime.ts";
import type { MigrationHost } from "../migration-host.ts";
import type { ContainerRecord } from "../../model/record.ts";
import { limitNetwork } from "../../runtime/network/net-rate.ts";

/** Everything that a restore needs and that can be prepared without the dump: cgroups, network and a waiting CRIU. */
export class RestorePlace implements AsyncDisposable {
  readonly session: CriuSession;
  readonly pipes: OutputPipes;
  /** Undefined for a sleeper, whose placeholder has ended long ago. */
  readonly placeholderPid: number | undefined;
  readonly admission: Admission;
  /** Undefined if this host lacks the program. */
  readonly socketSetter: SocketSetter | undefined;
  #closed = false;

  private constructor(
    { socketsProgram }: MigrationHost,
    { paths }: ContainerRuntime,
    session: CriuSession,
    pipes: OutputPipes,
    placeholderPid: number | undefined,
    admission: Admission,
  ) {
    this.session = session;
    this.pipes = pipes;
    this.placeholderPid = placeholderPid;
    this.admission = admission;
    if (socketsProgram !== undefined) this.socketSetter = new SocketSetter(socketsProgram, paths.images);
  }

  static async prepare(
    host: MigrationHost,
    runtime: ContainerRuntime,
    record: ContainerRecord,
    signal: AbortSignal,
    needsImage?: () => void,
  ): Promise<RestorePlace> {
    using opened = new DisposableStack();
    const pipes = opened.use(new OutputPipes(record.spec));
    const { admission, placeholderPid } = await makeSurroundings(
      host,
      runtime,
      record,
      pipes,
      signal,
      needsImage,
    );
    // The start of CRIU blocks this thread while the kernel moves it into the cgroups.
    await host.blackouts.giveWay();
    const session = await RestorePlace.#startCriu(host, runtime, record, pipes);
    opened.move();
    const place = new RestorePlace(host, runtime, session, pipes, placeholderPid, admission);
    place.socketSetter?.begin();
    return place;
  }

  /** Starts CRIU in the cgroups and the network that `makeSurroundings` has made earlier. */
  static async open(
    host: MigrationHost,
    runtime: ContainerRuntime,
    record: ContainerRecord,
    admission: Admission,
  ): Promise<RestorePlace> {
    using opened = new DisposableStack();
    const pipes = opened.use(new OutputPipes(record.spec));
    const session = await RestorePlace.#startCriu(host, runtime, record, pipes);
    opened.move();
    return new RestorePlace(host, runtime, session, pipes, undefined, admission);
  }

  static async #startCriu(
    host: MigrationHost,
    runtime: ContainerRuntime,
    record: ContainerRecord,
    pipes: OutputPipes,
  ): Promise<CriuSession> {
    using lent = new DisposableStack();
    const lend = (path: string): number => lent.adopt(openSync(path, "r"), closeSync);
    const inherit = [lend(runtime.attachment.namespacePath), pipes.writeStdout, pipes.writeStderr];
    const { images: imagesDir, userNamespace } = runtime.paths;
    const restore = {
      kind: "restore",
      rootId: rootIdOf(record.spec),
      text: runtime.attachment.namespacePath,
    } as const;
    const guest = {
      kind: "guest",
      text: userNamespace,
      faultDevice: CriuSession.inheritedAs(inherit.length),
    } as const;
    if (hasUserNamespace(record.spec)) inherit.push(lend("/dev/userfaultfd"));
    // A container without a sandbox has no cgroup namespace.
    const without = [
      ...(host.config.withoutShortcuts ?? []),
      ...(record.spec.sandbox ? [] : ["cgroup-namespace" as const]),
    ];
    return await CriuSession.start({
      criuPath: host.criuPath,
      plan: { imagesDir, without, entries: hasUserNamespace(record.spec) ? [restore, guest] : [restore] },
      inherit,
      cgroupProcs: runtime.cgroup.procsFiles,
      // When the lease ends, these processes are frozen too. By the time it is renewed, the cluster may
      // have gone on without this host, so they must be killed then.
      killedIn: host.cgroups.ownFreezerProcs,
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    await attemptAll([
      () => this.session[Symbol.asyncDispose](),
      () => this.socketSetter?.[Symbol.asyncDispose](),
      () => this.pipes[Symbol.dispose](),
    ]);
  }
}

/** Makes the cgroups, the network and runc's state, with a placeholder in them. */
export async function makeSurroundings(
  host: MigrationHost,
  runtime: ContainerRuntime,
  record: ContainerRecord,
  pipes: OutputPipes,
  signal: AbortSignal,
  needsImage?: () => void,
): Promise<{ readonly placeholderPid: number; readonly admission: Admission }> {
  const placeholderPid = await runtime.createPlaceholder(record, pipes, signal, needsImage);
  const admission = Admission.prepare(runtime.paths, placeholderPid, host.criuVersion, record.spec);
  // A sleeper should not hold the plug's descriptors while it sleeps.
  if (!runtime.sleeper.isListening) await runtime.plug(record);
  // CRIU's own processes start in the container's cgroups, where its limits would slow them down.
  runtime.cgroup.liftLimits();
  // If this host cannot set these, the move must fail before the switch.
  const { cpuset, netRate } = record.spec.limits ?? {};
  if (cpuset) runtime.cgroup.pinTo(cpuset);
  if (netRate) await limitNetwork(runtime.attachment, netRate);
  return { placeholderPid, admission };
}
