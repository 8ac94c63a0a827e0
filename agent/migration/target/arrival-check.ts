/** The target's part in the verification of a copy. */

import type { Digests } from "../../../proto/gen/godwit/v1/stream.ts";
import { untilAborted } from "../until-aborted.ts";
import { type Verified, verifyFiles, verifyMemory, takePortrait } from "../verify/verification.ts";
import { stateDifferences } from "../verify/state/facts.ts";
import { GodwitError } from "../../../shared/error.ts";
import { VERIFICATION_FAILED } from "../../../proto/contract/verification.ts";
import type { RestoreJob } from "./restore-job.ts";

export const STATE_DIFFERS = "the verification has found differences in the kernel's state";
const MAX_LOGGED = 20;

/** The checks throw GodwitError `corrupt` when they find a difference. */
export class ArrivalCheck {
  /** Milliseconds by which the checks have lengthened the blackout. */
  tookMs = 0;
  readonly #job: RestoreJob;
  readonly #digests: Digests;
  readonly #container: Verified;

  constructor(job: RestoreJob, digests: Digests) {
    const { host, origin, record, runtime, signal } = job;
    const tolerance = origin.kind === "sleep" ? origin.sleep.tolerance : undefined;
    const changing = Object.entries(tolerance ?? {}).flatMap(([name, who]) =>
      who === "writers" ? name : [],
    );
    this.#job = job;
    this.#digests = digests;
    this.#container = { spec: record.spec, paths: runtime.paths, signal, logger: host.logger, changing };
  }

  async files(): Promise<void> {
    const { origin } = this.#job;
    // In an earlier wake, CRIU has changed the times of the folders in which it made sockets and deleted files.
    if (origin.kind === "sleep" && origin.sleep.wasTried === true) return;
    await this.#timed(() => verifyFiles(this.#container, this.#digests));
  }

  /** Puts the memory in place that would otherwise follow while the container runs. */
  fill(): Promise<void> {
    const { following, received, signal } = this.#job;
    following?.requestAll();
    return this.#timed(() => untilAborted(received.pager?.fillNow() ?? Promise.resolve(), signal));
  }

  async memory(pids: readonly number[]): Promise<void> {
    await this.#timed(() => verifyMemory(this.#container, this.#digests, pids));
  }

  /** A difference fails a move. For a checkpoint or a sleeper it is only logged, as there is no source to fall back to. */
  async state(initPid: number): Promise<void> {
    const { host, origin, progress, record } = this.#job;
    let differences: string[] = [];
    if (Object.keys(this.#digests.state).length > 0)
      await this.#timed(async () => {
        const portrait = await takePortrait(this.#container, initPid, origin.kind === "checkpoint");
        differences = stateDifferences(this.#digests.state, portrait);
      });
    progress.figures({ verified: differences.length === 0, verifyMs: this.tookMs });
    if (differences.length === 0) return;
    host.logger.error(
      { name: record.spec.name, from: origin.kind, differences: differences.slice(0, MAX_LOGGED) },
      STATE_DIFFERS,
    );
    if (origin.kind === "move") throw new GodwitError("corrupt", `${VERIFICATION_FAILED}: ${differences[0]}`);
  }

  async #timed(work: () => Promise<void>): Promise<void> {
    const beganAt = performance.now();
    await work();
    this.tookMs += performance.now() - beganAt;
  }
}
