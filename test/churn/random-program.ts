/** Runs one of the two random programs in a container, and asks it whether all is as it should be. */

import { readFileSync } from "node:fs";

import { type TestCluster, until } from "../e2e/cluster.ts";

/** How often each kind of operation was done, and how often the kernel or the sandbox did not offer it. */
export type Counts = ReadonlyMap<string, { readonly done: number; readonly lacking: number }>;

/** The program has found a difference from its model. */
export class WrongContent extends Error {}

const ANSWER_MS = 60_000;

export class RandomProgram implements AsyncDisposable {
  readonly name: string;
  readonly #cluster: TestCluster;
  readonly #slowness: number;
  #requests = 0;

  /** @param slowness The factor by which this machine is slower than a real one. */
  constructor(cluster: TestCluster, name: string, slowness: number) {
    this.name = name;
    this.#cluster = cluster;
    this.#slowness = slowness;
  }

  /** The program has the name of its image. It starts on n1. */
  async start(runFlags: readonly string[], image: string, flags: readonly string[]): Promise<void> {
    await this.#cluster.must(
      ...["run", "--node", "n1", "--restart", "never", "--stop-grace", "0s", ...runFlags, this.name, image],
      ...["--", `/${image}`, ...flags],
    );
    await this.#line("ready");
  }

  /**
   * Lets all processes compare everything with the model, and returns the counts since the program's start.
   * @throws WrongContent
   */
  async check(signal: "SIGUSR1" | "SIGUSR2" = "SIGUSR1"): Promise<Counts> {
    const { id, node } = await this.#cluster.container(this.name);
    const init = this.#cluster.processesOn(node, id).find(isInit);
    if (init === undefined) throw new Error(await this.#whyGone());
    process.kill(init, signal);
    this.#requests += 1;
    const line = await this.#line(`checked ${this.#requests} `);
    return new Map(
      [...line.matchAll(/(\S+)=(\d+)\/(\d+)/g)].map(([, kind = "", done, lacking]) => [
        kind,
        { done: Number(done), lacking: Number(lacking) },
      ]),
    );
  }

  async #whyGone(): Promise<string> {
    const { state, message, node } = await this.#cluster.container(this.name);
    return `the program does not run on ${node}: its container is ${state} (${message})`;
  }

  async #line(start: string): Promise<string> {
    const line = await until(
      `the program to say '${start.trim()}'`,
      async () => {
        const lines = (await this.#cluster.must("logs", "--tail", "5", this.name)).split("\n");
        return lines.find((one) => one.startsWith("WRONG")) ?? lines.find((one) => one.startsWith(start));
      },
      ANSWER_MS * this.#slowness,
    );
    if (line.startsWith("WRONG")) throw new WrongContent(line);
    return line;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#cluster.must("rm", "--force", this.name);
  }
}

function isInit(pid: number): boolean {
  try {
    return /^NSpid:.*\s1$/m.test(readFileSync(`/proc/${pid}/status`, "utf8"));
  } catch {
    return false; // a child has ended meanwhile
  }
}
