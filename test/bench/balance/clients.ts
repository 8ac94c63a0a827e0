/** Controls clients-main.ts, which keeps redis servers at work and times their answers. */

import { LoadClient } from "../../demo/client-process.ts";
import { quantile } from "../statistics.ts";

/**
 * What a client asks for. `compute` takes 4 ms of CPU time and `commit` writes a key besides; only these two are
 * timed. `batch` takes 50 ms, and `grow` stores a quarter of a MiB more.
 */
export type Work = "batch" | "commit" | "compute" | "grow";

export interface Sample {
  /** When the request was answered or given up, in milliseconds since 1970. */
  readonly atMs: number;
  /** Time since the request was due. */
  readonly tookMs: number;
  readonly hasFailed: boolean;
}

export const failuresOf = (samples: readonly Sample[]): number =>
  samples.filter(({ hasFailed }) => hasFailed).length;

/** The 99th percentile of the requests that were answered. */
export const p99Of = (samples: readonly Sample[]): number =>
  quantile(
    samples.flatMap(({ hasFailed, tookMs }) => (hasFailed ? [] : tookMs)),
    0.99,
  );

export class Clients extends LoadClient {
  /** @param hostArgv the words before a command that is to run inside a host */
  constructor(hostArgv: readonly string[]) {
    super([...hostArgv, process.execPath, `${import.meta.dirname}/clients-main.ts`]);
  }

  /** Connects the client of this name to a server, instead of the one that it had. Resolves when that answers. */
  async connect(name: string, address: string): Promise<void> {
    await this.ask(`connect ${name} ${address}`);
  }

  /** Makes the client send requests at this rate from now on; 0 stops it. */
  async send(name: string, work: Work, perSecond: number): Promise<void> {
    await this.ask(`send ${name} ${work} ${perSecond}`);
  }

  async fill(name: string, mebibytes: number): Promise<void> {
    await this.ask(`fill ${name} ${mebibytes}`);
  }

  /** Returns the timed requests that have ended since the last call. */
  async take(): Promise<Sample[]> {
    return ((await this.ask("take")) as { samples: Sample[] }).samples;
  }

  /** Returns how often a connection was lost. */
  async reconnections(): Promise<number> {
    return ((await this.ask("reconnections")) as { count: number }).count;
  }
}
