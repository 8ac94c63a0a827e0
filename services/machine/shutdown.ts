/**
 * godwit-shutdown.service runs this when it stops: `shutdown.ts --config FILE`. If the machine is shutting down, it tells
 * the agent, and holds the shutdown up until the containers are moved or saved.
 */

import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";

import { readAgentConfig } from "../../agent/config.ts";
import { askOwnAgent } from "../../proto/contract/leaving-socket.ts";
import {
  type LeavingStatus,
  ShutdownKind,
  type ShutdownQuestion,
} from "../../proto/gen/godwit/v1/leaving.ts";
import { messageOf } from "../../shared/error.ts";
import { runCommand } from "../../shared/programs/command.ts";
import { FILES } from "./files.ts";
import { CONTROL_UNITS } from "./units.ts";

const LOOK_MS = 250;
/** The shim restarts an agent that has crashed within ten seconds. */
const AGENT_PATIENCE_MS = 30_000;

const say = (line: string): void => void process.stdout.write(`${line}\n`);
const systemctl = (...words: string[]) => runCommand("systemctl", words, { timeoutMs: 10_000 });

/** Returns undefined if only the unit is stopped, or if there is no agent to tell. */
async function findShutdown(): Promise<ShutdownQuestion | undefined> {
  if ((await systemctl("is-system-running")).stdout.trim() !== "stopping") return undefined;
  if ((await systemctl("is-active", "godwit-agent")).code !== 0) return undefined;
  const { stdout: jobs } = await systemctl("list-jobs", "--no-legend", "--plain");
  return {
    kind: /\b(reboot|kexec)\.target\s+start\b/.test(jobs) ? ShutdownKind.REBOOT : ShutdownKind.POWEROFF,
    isControl: (await systemctl("is-active", ...CONTROL_UNITS)).code === 0,
  };
}

async function untilReady(stateDir: string, shutdown: ShutdownQuestion): Promise<LeavingStatus> {
  for (let answeredAtMs = performance.now(), isFirst = true; ; await delay(LOOK_MS)) {
    try {
      const status = await askOwnAgent(stateDir, { $case: "shutdown", value: shutdown });
      if (status.state !== "leaving") return status;
      if (isFirst)
        say(
          `moving or saving the containers of this host, for ${Math.ceil(status.leftMs / 1_000)} s at most`,
        );
      [answeredAtMs, isFirst] = [performance.now(), false];
    } catch (error) {
      if (performance.now() - answeredAtMs > AGENT_PATIENCE_MS) throw error;
    }
  }
}

const FATES: Readonly<Record<string, string>> = {
  save: "is saved",
  stop: "was stopped",
  stay: "does not run",
};

async function main(): Promise<void> {
  const { values } = parseArgs({ options: { config: { type: "string", default: FILES.agent } } });
  const shutdown = await findShutdown();
  if (shutdown === undefined) return;
  const { items, state } = await untilReady(readAgentConfig(values.config).stateDir, shutdown);
  if (state === "staying") return say("the containers end with this host: 'godwit drain-on-shutdown' is off");
  for (const { container, isDone, reason, way } of items)
    say(
      `${container} ${isDone ? FATES[way] : "ends with this host: the time is up"}${reason && `: ${reason}`}`,
    );
  if (items.length === 0) say("no container is left on this host");
}

try {
  await main();
} catch (error) {
  say(`the containers end with this host: ${messageOf(error)}`);
  process.exitCode = 1;
}
