/** The private memory of a container's processes. */

import { MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import { pageServerHeader } from "../../criu/page-server.ts";
import type { Amounts } from "../../model/forecast.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { shutdownSocket } from "../../native/sockets.ts";
import { takeOffer } from "../held-memory/offer.ts";
import { MemoryRounds } from "../pages/memory-rounds.ts";
import { PostcopyRound } from "../pages/postcopy-round.ts";
import type { RoundFigures } from "../pages/round-figures.ts";
import { baseOf, type Copy } from "../copy/copy-job.ts";
import type { Described, Frozen, Part, Subject } from "./part.ts";
import { logMissed } from "../../criu/report.ts";

export class PrivateMemory implements Part {
  readonly rounds: MemoryRounds;
  /** The size of the target's list of held pages. */
  readonly offerBytes: number;
  /** The figures of the round in the freeze. */
  last: RoundFigures | undefined;
  readonly #copy: Copy;
  readonly #postcopy: PostcopyRound | undefined;

  private constructor(copy: Copy, rounds: MemoryRounds, offerBytes: number) {
    this.#copy = copy;
    this.rounds = rounds;
    this.offerBytes = offerBytes;
    const isPostcopy = copy.order.mode === MigrationMode.POSTCOPY;
    this.#postcopy = isPostcopy ? new PostcopyRound(copy.sender, copy.runtime.paths.images) : undefined;
  }

  static estimate({ host, sample }: Subject): Amounts {
    const memoryPages = sample.memoryPages - sample.sharedPages;
    return {
      memoryPages,
      comparedBytes: host.writeTracking.kind === "compare" ? memoryPages * PAGE_BYTES : 0,
    };
  }

  static async open(copy: Copy): Promise<PrivateMemory> {
    const { host, order, purpose, sender, signal, tracker } = copy;
    const isOffered = sender.peer.offersPages && order.mode !== MigrationMode.POSTCOPY;
    const offer = isOffered ? await takeOffer(host, order, signal) : undefined;
    const recording = purpose.kind === "move" ? purpose.recording : undefined;
    if (purpose.kind === "move" && !sender.peer.takesInherited)
      logMissed(host.logger, "inherited", "the target does not take inherited pages");
    const rounds = new MemoryRounds({
      sender,
      tracker,
      held: offer?.index,
      recording,
      putsOffHotPages: purpose.kind === "move",
      base: baseOf(copy)?.ledger,
    });
    return new PrivateMemory(copy, rounds, offer?.bytes ?? 0);
  }

  copy(): Promise<RoundFigures> {
    return this.rounds.copyRunning(this.#copy.runtime.cgroup.processes(), this.#copy.signal);
  }

  async settle(): Promise<void> {
    const { purpose } = this.#copy;
    if (purpose.kind === "move") await purpose.recording?.close();
  }

  async sendLast(
    frozen: Frozen,
    seized: Promise<void>,
    isSentAhead: (inode: number) => boolean,
  ): Promise<Described> {
    const { host, runtime, signal, waitingDump } = this.#copy;
    const { pageSocket: descriptor } = waitingDump;
    const header = pageServerHeader(host.criuVersion);
    const dump = { ...frozen, descriptor, header, isSentAhead, seized, signal };
    try {
      this.last = await (this.#postcopy?.serve(dump) ?? this.rounds.copyFrozen(dump));
    } catch (error) {
      // CRIU would otherwise go on writing to a socket that nobody reads.
      shutdownSocket(descriptor);
      throw error;
    }
    return {
      memoryBytes: this.last.pages * PAGE_BYTES,
      ownMemoryBytes: runtime.cgroup.ownMemoryBytes() ?? 0,
    };
  }
}
