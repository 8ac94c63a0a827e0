/**
 * Runs the operator's commands that switch hosts. They come from api.json alone, and get nothing but a node's name,
 * which is a DNS label. So no caller of the API, and no host, decides what runs on a control machine.
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { setTimeout as delay } from "node:timers/promises";

import { GodwitError } from "../../shared/error.ts";
import { outboundVariables } from "../../shared/net/outbound.ts";
import type { PowerSwitch } from "../../scheduler/mod.ts";
import { sendSignal } from "../../shared/programs/send-signal.ts";
import { NODE_PLACEHOLDER, type PowerConfig } from "./config-outside.ts";

const SAID_CHARACTERS = 200;
/** The last of a command's output may arrive after its exit. */
const LAST_WORDS_MS = 200;

export class PowerCommands implements PowerSwitch {
  readonly commandMs: number;
  readonly offMs: number;
  readonly onMs: number;
  readonly #config: PowerConfig;

  constructor(config: PowerConfig) {
    this.#config = config;
    this.commandMs = config.commandMs;
    this.offMs = config.offMs;
    this.onMs = config.onMs;
  }

  async run(action: "on" | "off", node: string, leftMs: () => number): Promise<void> {
    const words = this.#config[action].map((word) => word.replaceAll(NODE_PLACEHOLDER, node));
    const failure = (what: string): GodwitError =>
      new GodwitError("unavailable", `the command "${action}" ${what}`);
    const env = { PATH: process.env["PATH"], ...outboundVariables(process.env), GODWIT_NODE: node };
    const ms = Math.floor(leftMs());
    if (ms <= 0) throw failure("was not run, because its time was up");
    // coreutils' timeout kills the command with its process group, also when this process is dead or stopped by then.
    const child = spawn("timeout", ["--signal=KILL", `${ms / 1_000}`, ...words], {
      env,
      cwd: "/",
      detached: true,
      stdio: ["ignore", "ignore", "pipe"],
    });
    let said = "";
    child.stderr
      .setEncoding("utf8")
      .on("data", (text: string) => (said = (said + text).slice(-SAID_CHARACTERS)));
    const closed = once(child, "close").catch(() => undefined); // the wait for its exit reports the same error
    const [code, signal] = (await once(child, "exit")) as [number | null, string | null];
    // Kill the command's background processes, so that none can switch the host later.
    if (child.pid !== undefined) sendSignal(-child.pid, "SIGKILL");
    await Promise.race([closed, delay(LAST_WORDS_MS)]);
    child.stderr.destroy();
    if (code === 0) return;
    if (signal === "SIGKILL") throw failure(`did not end within ${this.commandMs / 1_000} s`);
    const lastLine = (said.trim().split("\n").at(-1) ?? "").replaceAll(/\p{Cc}/gu, " ");
    throw failure(`ended with ${signal ?? `exit code ${code}`}${lastLine === "" ? "" : ` (${lastLine})`}`);
  }
}
