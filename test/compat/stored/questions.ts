/**
 * Asks the scheduler and the command of one source tree about a stored cluster, whose hosts are switched off.
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { cp, mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { JsonValue } from "@bufbuild/protobuf";
import type { Cluster } from "../../../scheduler/state/cluster.ts";
import type { NatsServer } from "../../support/nats-server.ts";
import { documentsOf, speak } from "../spoken/conversation.ts";
import { withStore } from "./host.ts";

/** Questions for a new recording. Tests ask those that a recording has answers to. */
export const QUESTIONS = [
  "ps",
  ...["web", "files", "pinned", "moved", "guarded", "db", "sleeper", "walled", "dozer"].map(
    (name) => `inspect ${name}`,
  ),
  "service ls",
  "service inspect site",
  "project ls",
  "placement",
  "checkpoint ls",
  "node ls",
  "balance status",
  "migrations",
  "image ls",
  "failover",
  "events",
  "limits ls",
  "volume ls",
  "network ls",
  "network inspect back",
  "network show",
  "snapshot ls",
  "backup ls",
  "secret ls",
  "config ls",
  "token ls",
  "access ls",
  "audit",
  "app ls",
  "app inspect shop",
  "service inspect writer.shop",
  "service history site",
  "job ls",
  "job inspect migrate.shop",
  "job inspect nightly.shop",
  "backup definitions ls",
  "drain-on-shutdown",
  "verify-moves",
  "direct-moves",
  "service inspect front.pages",
  "volume inspect content.pages",
  "ingress show",
  "route ls",
  "protect",
].map((line) => `${line} -o json`);
const CLOCK = new URL("../clock.ts", import.meta.url).pathname;
/** Number of attempts until the API leads. */
const ATTEMPTS = 120;
const ATTEMPT_MS = 500;

/** Returns when the last move began. A scheduler whose clock is a minute later would begin further ones. */
export const switchedOffMs = ({ migrations }: Cluster["state"]): number =>
  Math.max(...Object.values(migrations).map(({ startedAtMs }) => startedAtMs));

export interface Answers {
  readonly [question: string]: JsonValue;
}

interface Interview {
  readonly questions: readonly string[];
  /** Further keys of api.json. */
  readonly settings?: object;
  /** Time of the scheduler's clock when it starts. */
  readonly clockMs?: number;
  /**
   * Number of checkpoints to wait for. A scheduler begins a periodic one by itself, some time after it has read
   * the log.
   */
  readonly checkpoints?: number;
  /** Asks the API at this address further questions. */
  readonly more?: (address: string) => Promise<Answers>;
}

/**
 * Asks all questions.
 * @param store Folder of a nats-server; what the scheduler adds to it is kept.
 */
export async function answersOf(tree: string, store: string, interview: Interview): Promise<Answers> {
  const scratch = await mkdtemp(join(tmpdir(), "godwit-compat-"));
  try {
    return await withStore(store, (nats) => ask(tree, scratch, nats, store, interview));
  } finally {
    await rm(scratch, { recursive: true });
  }
}

async function ask(
  tree: string,
  scratch: string,
  nats: NatsServer,
  store: string,
  { checkpoints = 0, clockMs = Date.now(), more, questions, settings }: Interview,
): Promise<Answers> {
  const socket = join(scratch, "api.sock");
  await mkdir(join(scratch, "data"));
  await writeFile(
    join(scratch, "api.json"),
    JSON.stringify({
      schedulerId: "compat",
      natsUrl: `nats://${nats.url}`,
      listen: [`unix:${socket}`],
      dataDir: join(scratch, "data"),
      // A long lease, so that no node counts as lost while questions are asked.
      leaseMs: 3_600_000,
      ...settings,
    }),
  );
  const main = join(tree, "services/api/main.ts");
  const api = spawn(process.execPath, ["--import", CLOCK, main, "--config", join(scratch, "api.json")], {
    env: { ...process.env, GODWIT_CLOCK_MS: String(clockMs) },
    stdio: ["ignore", "ignore", "inherit"],
  });
  const ended = once(api, "exit");
  try {
    await ready(tree, `unix:${socket}`, checkpoints);
    const answers: { [question: string]: JsonValue } = {};
    for await (const { exitCode, line, stdout } of speak(tree, `unix:${socket}`, questions)) {
      if (exitCode !== 0) throw new Error(`'godwit ${line}' ended with exit code ${exitCode}`);
      answers[line] = documentsOf(stdout);
    }
    Object.assign(answers, await more?.(`unix:${socket}`));
    api.kill("SIGTERM");
    await ended;
    await nats.kill();
    await rm(store, { recursive: true });
    await cp(join(nats.folder, "store"), store, { recursive: true, preserveTimestamps: true });
    return answers;
  } finally {
    api.kill("SIGKILL");
  }
}

async function ready(tree: string, address: string, checkpoints: number): Promise<void> {
  const tries = Array.from({ length: ATTEMPTS }, () => "checkpoint ls -o json");
  let fault = "does not answer";
  for await (const { exitCode, stdout } of speak(tree, address, tries)) {
    if (exitCode === 0) {
      const { length } = JSON.parse(stdout) as unknown[];
      if (length >= checkpoints) return;
      fault = `lists ${length} of ${checkpoints} checkpoints`;
    }
    await delay(ATTEMPT_MS);
  }
  throw new Error(`the scheduler ${fault}`);
}

const isObject = (value: JsonValue | undefined): value is { [key: string]: JsonValue } =>
  typeof value === "object" && value !== null;

/** Returns what two answers to the same question have in common. This leaves out times that change. */
export function steady(one: JsonValue, other: JsonValue | undefined): JsonValue | undefined {
  if (!isObject(one)) return one === other ? one : undefined;
  if (!isObject(other)) return undefined;
  if (Array.isArray(one)) {
    const common = one.slice(0, (other as unknown as JsonValue[]).length);
    const kept = common.map((value, at) => steady(value, other[at]));
    return kept.includes(undefined) ? undefined : (kept as JsonValue[]);
  }
  const kept = Object.entries(one).map(([key, value]) => [key, steady(value, other[key])] as const);
  return Object.fromEntries(kept.filter(([, value]) => value !== undefined)) as JsonValue;
}
