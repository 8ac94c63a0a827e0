/** Starts and stops Godwit's units. */

import { copyFileSync, existsSync, mkdirSync, readdirSync, realpathSync } from "node:fs";
import { dirname, join } from "node:path";

import { mustRun, runCommand } from "../../shared/programs/command.ts";
import { GodwitError } from "../../shared/error.ts";
import { hostFiles } from "./host-files.ts";

/** The units start the programs in this folder. */
const APP = "/opt/godwit/app";
const MAX_RESTARTS = 3;
const NATS_STOP_MS = 20_000;
const PATIENCE = { timeoutMs: 300_000 };

export const CONTROL_UNITS = ["nats-server", "godwit-api"];
export const HOST_UNITS = [
  "godwit-containers",
  "godwit-agent",
  "godwit-renew.timer",
  "godwit-machine.socket",
];

export async function systemctl(...words: string[]): Promise<void> {
  await mustRun("systemctl", ["--quiet", ...words], PATIENCE);
}

export function checkRoot(): void {
  if (process.getuid?.() !== 0) throw new GodwitError("refused", "this needs root");
}

export function checkInstalled(): void {
  checkRoot();
  if (!existsSync("/run/systemd/system"))
    throw new GodwitError("refused", "this machine does not run systemd; 'godwit dev up' needs none");
  if (!existsSync(APP) || realpathSync(APP) !== realpathSync(join(import.meta.dirname, "../..")))
    throw new GodwitError(
      "refused",
      `Godwit's units expect it in ${APP}: install the package, or put the checkout there`,
    );
}

/** The Debian package installs the units and host files. In a source checkout, this copies them. */
async function installUnits(): Promise<void> {
  for (const { path, source } of hostFiles().filter((file) => !existsSync(file.path))) {
    mkdirSync(dirname(path), { recursive: true });
    copyFileSync(source, path);
  }
  if ((await runCommand("systemctl", ["cat", "godwit-machine.socket"])).code === 0) return;
  for (const name of readdirSync(`${APP}/deploy/systemd`))
    copyFileSync(`${APP}/deploy/systemd/${name}`, `/etc/systemd/system/${name}`);
  await systemctl("daemon-reload");
}

export async function startUnits(units: readonly string[]): Promise<void> {
  await installUnits();
  await systemctl("enable", "--now", ...units);
}

/** Sends SIGINT: the usual stop hands clients to other servers one by one, which is slow and pointless here. */
export async function stopNats(): Promise<void> {
  await installUnits();
  const send = (signal: string): Promise<unknown> =>
    runCommand("systemctl", ["kill", "-s", signal, "nats-server"]);
  await send("INT");
  // It can hang at the end of its shutdown, while no scheduler runs. A kill is safe, because it syncs every write.
  const timer = setTimeout(() => void send("KILL").catch(() => undefined), NATS_STOP_MS);
  await systemctl("disable", "--now", "nats-server").finally(() => clearTimeout(timer));
}

/** Throws with the unit's last log line if it keeps crashing, because waiting for it would be pointless. */
export async function checkRunning(units: readonly string[]): Promise<void> {
  for (const unit of units) {
    const { stdout } = await mustRun("systemctl", [
      "show",
      "--value",
      "--property",
      "NRestarts,SubState",
      unit,
    ]);
    if (!(parseInt(stdout) >= MAX_RESTARTS && stdout.includes("auto-restart"))) continue;
    const last = await runCommand("journalctl", [
      "--lines",
      "1",
      "--output",
      "cat",
      `_SYSTEMD_UNIT=${unit}.service`,
    ]);
    throw new GodwitError("internal", `${unit} does not start: ${last.stdout.trim()}`);
  }
}
