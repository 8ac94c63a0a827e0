/**
 * A CRIU process that waits for the command to dump, and the socket to which it will write memory. It is
 * started while the container still runs, because its start takes longer than the freeze.
 */

import { closeSync } from "node:fs";

import { attemptAll } from "../../../shared/attempt-all.ts";
import { CriuSession } from "../../criu/criu-session.ts";
import { hiddenCodeFile } from "../../criu/dump-files/hidden-code.ts";
import { makeParentImage } from "../../criu/dump-files/parent-image.ts";
import type { MigrationHost } from "../migration-host.ts";
import { openStreamPair } from "../../native/sockets.ts";

/** How much CRIU may write to the socket before it is read. */
const PAGE_SOCKET_BYTES = 8 * 1024 * 1024;

export class PreparedDump implements AsyncDisposable {
  readonly session: CriuSession;
  readonly pageSocket: number;
  /** The dump's folder has a parent dump, so that CRIU can leave private memory to the agent. */
  readonly hasParent: boolean;

  private constructor(session: CriuSession, pageSocket: number, hasParent: boolean) {
    this.hasParent = hasParent;
    this.session = session;
    this.pageSocket = pageSocket;
  }

  static async start(
    {
      config,
      criuPath,
      criuCorrections,
      crowdTools,
      writeTracking,
    }: Pick<MigrationHost, "config" | "criuPath" | "criuCorrections" | "crowdTools" | "writeTracking">,
    initPid: number,
    imagesDir: string,
  ): Promise<PreparedDump> {
    const trackingLibrary = writeTracking.criuLibrary;
    if (trackingLibrary !== undefined) makeParentImage(imagesDir);
    const [pageSocket, criusEnd] = openStreamPair(PAGE_SOCKET_BYTES);
    using opened = new DisposableStack();
    opened.defer(() => closeSync(pageSocket));
    try {
      const session = await CriuSession.start({
        criuPath,
        without: config.withoutShortcuts,
        inherit: [criusEnd],
        trackingLibrary,
        correctionsLibrary: criuCorrections,
        crowdLibrary: crowdTools?.library,
        containerRoot: `/proc/${initPid}/root`,
        hiddenCodeFile: hiddenCodeFile(imagesDir),
      });
      opened.move();
      return new PreparedDump(session, pageSocket, trackingLibrary !== undefined);
    } finally {
      closeSync(criusEnd);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await attemptAll([() => this.session[Symbol.asyncDispose](), () => closeSync(this.pageSocket)]);
  }
}
