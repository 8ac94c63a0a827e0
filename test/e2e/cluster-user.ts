/** Drives a cluster as its users do: with the `godwit` command and the public API. */

import { fileURLToPath } from "node:url";

import { credentials } from "@grpc/grpc-js";

import {
  type ContainerInfo,
  GodwitClient,
  type ListContainersResponse,
  type ListMigrationsResponse,
  type ListNodesResponse,
  type MigrationInfo,
  type NodeSummary,
} from "../../proto/gen/godwit/v1/api.ts";
import { MigrationMode } from "../../proto/gen/godwit/v1/spec.ts";
import { containerRow } from "../../services/cli/shape/container.ts";
import { type CommandResult, runCommand } from "../../services/cli/testing/run-command.ts";
import { CODE_CACHE } from "../../services/dev/mod.ts";
import { until } from "../support/until.ts";

export const CLI = fileURLToPath(new URL("../../services/cli/main.ts", import.meta.url));

export interface ContainerRow {
  readonly name: string;
  readonly id: string;
  readonly node: string;
  readonly state: string;
  readonly address: string;
  readonly restarts: number;
  readonly epoch: number;
  readonly message: string;
}

export interface MoveRow {
  readonly id: string;
  readonly from: string;
  readonly to: string;
  readonly mode: string;
  readonly state: string;
  readonly blackoutMs: number;
  readonly totalMs: number;
  readonly memoryBytes: number;
  readonly sentBytes: number;
  readonly reusedBytes: number;
  readonly filesystemBytes: number;
  readonly verified: boolean;
  readonly verifyMs: number;
  readonly way: "nats" | "direct" | "fallback" | null;
  readonly error: string;
}

/** A verified move has all memory in place before the switch. Tests of memory that arrives later need this. */
export const UNVERIFIED = { verify: false } as const;

export class ClusterUser {
  /** Address in the form of $GODWIT_API. */
  readonly target: string;
  readonly #patienceMs: number;
  readonly #variables: Record<string, string>;

  readonly api: GodwitClient;

  /**
   * @param patienceMs Longest time that one command may take.
   * @param variables Further variables for each command.
   */
  constructor(target: string, patienceMs = 400_000, variables: Record<string, string> = {}) {
    this.#variables = variables;
    this.target = target;
    this.#patienceMs = patienceMs;
    this.api = new GodwitClient(target, credentials.createInsecure());
  }

  /** Runs `godwit …` and waits until it ends. */
  async cli(args: readonly string[], input?: string): Promise<CommandResult> {
    const timeoutMs = this.#patienceMs;
    const env = { ...CODE_CACHE, ...this.#variables, GODWIT_API: this.target };
    return await runCommand(args, {
      env,
      stdin: input === undefined ? undefined : Buffer.from(input),
      timeoutMs,
    });
  }

  protected close(): void {
    this.api.close();
  }

  async must(...args: string[]): Promise<string> {
    const result = await this.cli(args);
    if (result.code !== 0)
      throw new Error(`godwit ${args.join(" ")}: exit ${result.code}: ${result.stderr.trim()}`);
    return result.stdout;
  }

  async json<T>(...args: string[]): Promise<T> {
    return JSON.parse(await this.must(...args, "-o", "json")) as T;
  }

  /** Returns the container's row of `ps -o json` without starting a process for it. */
  async container(name: string): Promise<ContainerRow> {
    return containerRow(await this.info(name)) as unknown as ContainerRow;
  }

  async info(name: string): Promise<ContainerInfo> {
    const { containers } = await answerOf<ListContainersResponse>((done) =>
      this.api.listContainers({ node: "" }, done),
    );
    const found = containers.find(({ spec }) => spec?.name === name);
    if (found === undefined) throw new Error(`there is no container ${name}`);
    return found;
  }

  async nodes(): Promise<NodeSummary[]> {
    return (await answerOf<ListNodesResponse>((done) => this.api.listNodes({}, done))).nodes;
  }

  /** Unlike the command, this does not wait for the hosts. */
  async cancelMove(id: string): Promise<void> {
    await answerOf((done) => this.api.cancelMigration({ id }, done));
  }

  async migration(id: string): Promise<MigrationInfo | undefined> {
    const answer = await answerOf<ListMigrationsResponse>((done) =>
      this.api.listMigrations({ id, container: "", limit: 1 }, done),
    );
    return answer.migrations[0];
  }

  /** Returns the id of the container's running migration, else of the last one. */
  async newestMigration(container: string): Promise<string | undefined> {
    const answer = await answerOf<ListMigrationsResponse>((done) =>
      this.api.listMigrations({ id: "", container, limit: 1 }, done),
    );
    return answer.migrations[0]?.id;
  }

  async sh(name: string, script: string): Promise<string> {
    return await this.must("exec", name, "--", "sh", "-c", script);
  }

  /** `run` returns when the program has started, and a redis listens a moment later. */
  async untilRedisAnswers(name: string, patienceMs?: number): Promise<void> {
    const ping = () => this.cli(["exec", name, "--", "redis-cli", "ping"]);
    await until(`the redis in ${name} to answer`, async () => (await ping()).stdout === "PONG\n", patienceMs);
  }

  /** Starts a move and returns at once. */
  async startMove(
    name: string,
    node: string,
    mode: MigrationMode = MigrationMode.AUTO,
    bandwidthBytesPerSecond = 0,
    { verify }: { readonly verify?: boolean } = {},
  ): Promise<MigrationInfo> {
    return await new Promise((resolve, reject) => {
      this.api.move(
        {
          nameOrId: name,
          node,
          mode,
          blackoutBudgetMs: 0,
          bandwidthBytesPerSecond,
          dryRun: false,
          verify,
        },
        (error, answer) => (error === null ? resolve(answer) : reject(error)),
      );
    });
  }

  /** Follows a migration until `until` returns true or it has ended. */
  async watchMigration(id: string, until: (info: MigrationInfo) => boolean): Promise<MigrationInfo> {
    const call = this.api.watchMigration({ id });
    try {
      let last: MigrationInfo | undefined;
      for await (const message of call) {
        last = message as MigrationInfo;
        if (until(last) || ENDED.has(last.state)) return last;
      }
      if (last === undefined) throw new Error(`nothing was said of migration ${id}`);
      return last;
    } finally {
      call.on("error", () => undefined);
      call.cancel();
    }
  }
}

const ENDED: ReadonlySet<string> = new Set(["finished", "aborted", "lost"]);

/** Time limit for every call, so that a paused scheduler does not block the test. */
const CALL_MS = 10_000;

async function answerOf<T>(
  call: (done: (error: Error | null, answer: T) => void) => { cancel(): void },
): Promise<T> {
  const { promise, resolve, reject } = Promise.withResolvers<T>();
  const sent = call((error, answer) => (error === null ? resolve(answer) : reject(error)));
  const timer = setTimeout(() => sent.cancel(), CALL_MS);
  return await promise.finally(() => clearTimeout(timer));
}
