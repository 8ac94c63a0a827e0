/** Controls the load on a redis while it moves. */

import { LineProcess } from "./line-process.ts";
import type { Request } from "./requests.ts";

/** The client's observations between two marks. */
export interface LoadWindow {
  readonly requests: number;
  /** Longest time that a request waited for its answer: the stall, as the client notices it. */
  readonly longestMs: number;
  readonly wrong: number;
  readonly lost: number;
  readonly writtenBytes: number;
  /** True if the connection was kept, every answer was right, and answers arrive again after the move. */
  readonly intact: boolean;
  readonly error: string;
}

/** Controls redis-load.ts, which runs in a process of its own. */
export class LoadClient implements AsyncDisposable {
  readonly #process: LineProcess;

  /** @param argv Program and arguments that start redis-load.ts where it must run. */
  constructor(argv: readonly string[]) {
    this.#process = new LineProcess("the redis client", argv);
  }

  async #ask(command: string): Promise<unknown> {
    const answer = (await this.#process.ask(command)) as { failure?: string };
    if (answer.failure !== undefined) throw new Error(`the redis client: ${answer.failure}`);
    return answer;
  }

  async fill(megabytes: number): Promise<void> {
    await this.#ask(`fill ${megabytes}`);
  }

  /** Opens further connections that stay idle, and checks that all of them get answers. */
  async idle(more: number): Promise<void> {
    await this.#ask(`idle ${more}`);
  }

  async rate(megabytesPerSecond: number): Promise<void> {
    await this.#ask(`rate ${megabytesPerSecond}`);
  }

  async mark(): Promise<LoadWindow> {
    return (await this.#ask("mark")) as LoadWindow;
  }

  async requests(): Promise<Request[]> {
    return (await this.#ask("requests")) as Request[];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#process.end("end\n");
  }
}
