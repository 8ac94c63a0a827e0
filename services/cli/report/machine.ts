/** These sections of a report come from this machine, and need no cluster that answers. */

import { createReadStream, existsSync } from "node:fs";
import { readFile, stat } from "node:fs/promises";
import { availableParallelism, machine, release, totalmem, version } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";

import { VERSION } from "../../../shared/daemon/version.ts";
import { mustRun, runCommand } from "../../../shared/programs/command.ts";
import { planCluster } from "../../dev/plan.ts";
import { canonicalDataDir, processLives, readRecord } from "../../dev/record.ts";
import { FILES } from "../../machine/files.ts";
import { formatBytes } from "../../../shared/text/quantity.ts";
import type { Sections } from "./gather.ts";
import { redactJson, redactLogLine } from "./redact.ts";

const COMMAND = fileURLToPath(new URL("../main.ts", import.meta.url));
const LOG_BYTES = 512 * 1024;

/** What follows the last line break is dropped, because a secret that is cut off may not be recognized. */
const linesIn = (output: string): string[] => output.split("\n").slice(0, -1).map(redactLogLine);

async function configuration(path: string): Promise<string[]> {
  const json = redactJson(await readFile(path, "utf8"), 2);
  if (json === undefined) throw new Error("it is not valid JSON");
  return json.split("\n");
}

async function logFile(path: string): Promise<string[]> {
  const { size } = await stat(path);
  const start = Math.max(0, size - LOG_BYTES);
  return linesIn(await text(createReadStream(path, { start, end: size }))).slice(start === 0 ? 0 : 1);
}

async function journal(...matches: string[]): Promise<string[]> {
  const flags = ["--reverse", "--lines=5000", "--all", "--utc", "--no-hostname", "--output=short-iso"];
  const { stderr, stdout } = await mustRun("journalctl", [...flags, ...matches]);
  // Without the right to read the system's journal, journalctl succeeds and prints a hint.
  if (stderr !== "" && !/^\d/m.test(stdout)) throw new Error(stderr.trim());
  return linesIn(stdout.slice(0, LOG_BYTES)).toReversed();
}

const fileSections = (paths: readonly string[], read: (path: string) => Promise<string[]>): Sections =>
  Object.fromEntries(paths.map((path) => [path, () => read(path)]));

export const MACHINE_SECTIONS: Sections = {
  "this machine": () => [
    `godwit ${VERSION} (node ${process.versions.node}), as user ${process.getuid?.()} at ${new Date().toISOString()}`,
    `kernel ${release()} ${version()}`,
    `${machine()}, ${availableParallelism()} CPUs, ${formatBytes(totalmem())}`,
  ],
  distribution: async () => (await readFile("/etc/os-release", "utf8")).match(/(?<=^PRETTY_NAME=).*/m) ?? [],
  // The checks get a process of their own, because they block on a disk that hangs.
  async doctor(signal) {
    const words = [...process.execArgv, COMMAND, "doctor"];
    const { stderr, stdout } = await runCommand(process.execPath, words, { signal, timeoutMs: 60_000 });
    if (stdout === "") throw new Error(stderr.trim() || "it has printed nothing");
    return linesIn(stdout);
  },
};

/** The configuration of nats-server is left out: it is mostly passwords, in a syntax of its own. */
export function installedSections(): Sections {
  const units = ["godwit-agent", "godwit-api", "nats-server"];
  const others = ["containers", "shutdown", "renew", "machine", "control-plane"].map(
    (name) => `--unit=godwit-${name}`,
  );
  return {
    ...fileSections([FILES.agent, FILES.api, FILES.membership].filter(existsSync), configuration),
    units: async () =>
      linesIn(
        (await mustRun("systemctl", ["list-units", "--all", "--no-legend", "godwit-*", "nats-server*"]))
          .stdout,
      ),
    ...Object.fromEntries(units.map((unit) => [`journal of ${unit}`, () => journal(`--unit=${unit}`)])),
    "journal of other units": () => journal(...others),
    "the kernel's warnings": () => journal("--dmesg", "--priority=warning"),
  };
}

export function devSections(folder: string): Sections {
  try {
    const record = readRecord(canonicalDataDir(folder));
    if (record === undefined) throw new Error("it has no cluster of 'godwit dev'");
    const { logsDir, nodes, schedulers, servers } = planCluster(
      record.dataDir,
      record.nodeCount,
      record.schedulerCount,
    );
    const configs = [...schedulers, ...nodes].map(({ configPath }) => configPath);
    const logs = [...schedulers, ...nodes, ...servers].map(({ name }) => join(logsDir, `${name}.log`));
    return {
      processes: () =>
        Object.entries(record.processes).map(
          ([name, one]) => `${name} ${processLives(record, one) ? "runs" : "has ended"}`,
        ),
      ...fileSections(configs, configuration),
      ...fileSections(logs, logFile),
    };
  } catch (error) {
    return { [folder]: () => Promise.reject(error) };
  }
}
