/**
 * The agent of one host: `agent/main.ts --config FILE`, started by the shim (shim/main.ts). It may die and start
 * again at any moment: containers belong to the shim and the kernel, and what the agent must know is in its records.
 *
 * The thread that keeps the host's lease starts first: all the rest takes a moment to load and waits for
 * NATS, and the lease must not wait for that.
 */

import { mkdirSync } from "node:fs";
import { parseArgs } from "node:util";

import { pino } from "pino";

import { GodwitError } from "../shared/error.ts";
import { readAgentConfig } from "./config.ts";
import { LeaseKeeper } from "./fence/keeper.ts";
import { incarnationOf } from "./supervisor/node/incarnation.ts";
import { logDestination } from "../shared/daemon/log-destination.ts";
import { loadIdentity } from "./stream/identity.ts";
import { PORTS } from "../proto/contract/ports.ts";
import { findOwnProgram } from "../shared/programs/installed.ts";

async function main(): Promise<void> {
  const { values } = parseArgs({ options: { config: { type: "string" } } });
  if (values.config === undefined) throw new GodwitError("invalid", "usage: agent/main.ts --config FILE");
  const warnings: string[] = [];
  const config = readAgentConfig(values.config, (message) => warnings.push(message));
  const logger = pino({ level: config.logLevel ?? "info", base: { node: config.node } }, logDestination());
  for (const message of warnings) logger.warn(message);
  const stop = new AbortController();
  for (const name of ["SIGTERM", "SIGINT"] as const) process.once(name, () => stop.abort());

  for (const folder of [
    config.stateDir,
    `${config.stateDir}/runc`,
    `${config.stateDir}/exec`,
    config.dataDir,
  ]) {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
  }
  const identity = loadIdentity(config.dataDir);
  const incarnation = incarnationOf(config.stateDir);
  await using fence = new LeaseKeeper({
    nats: config,
    incarnation,
    stateDir: config.stateDir,
    address: config.underlayAddress,
    port: config.leasePort ?? PORTS.lease,
    ...identity,
    fenceProgram: findOwnProgram("fence"),
    logger,
  });
  const { runAgent } = await import("./agent.ts");
  await fence.ready;
  await runAgent({ config, fence, identity, incarnation, logger, stop });
}

try {
  await main();
} catch (error) {
  const failure = GodwitError.from(error);
  process.stderr.write(`godwit agent: ${failure.message}\n`);
  process.exitCode = failure.code === "invalid" ? 2 : 1;
}
