/** Runs a build program, without a timeout. */

import { type ChildProcess, spawn } from "node:child_process";
import { addAbortListener, once } from "node:events";
import { createInterface } from "node:readline";
import { GodwitError } from "../../../shared/error.ts";
import { readText, threadsFrom } from "../../../shared/linux/proc.ts";

/** An interrupted builder has this long to stop its containers. */
const GRACE_MS = 10_000;
const LOOK_EVERY_MS = 100;

export interface ProgramOptions {
  readonly signal: AbortSignal;
  readonly environment?: Readonly<Record<string, string>>;
  readonly onLine?: ((line: string) => void) | undefined;
  /** Gets only the lines of the standard output. */
  readonly onOutput?: (line: string) => void;
  /** These values are replaced in all that the program prints. */
  readonly secrets?: readonly string[];
}

/** Builders prefix each line of output, so secrets are masked line by line. Trivial lines such as "}" are not masked. */
const linesOfSecret = (secret: string): string[] =>
  secret
    .split(/[\r\n]/)
    .map((line) => line.trim())
    .filter((line) => line.length > 3 || (line !== "" && line === secret.trim()));

function kill(pid: number): void {
  try {
    process.kill(pid, "SIGKILL");
  } catch {
    // The process has already exited.
  }
}

/**
 * If buildah gets a signal while it starts a container, it leaves that running. So during a RUN this kills the container's
 * first process instead, and buildah cleans up as after any failed step.
 */
function interrupt(child: ChildProcess): void {
  const { pid: leader } = child;
  if (leader === undefined) return;
  const looking = setInterval(() => {
    if ((child.exitCode ?? child.signalCode) !== null) return;
    const below = [...new Set(threadsFrom(leader).map(({ pid }) => pid))].filter((pid) => pid !== leader);
    const isInRun = below.some((pid) => readText(`/proc/${pid}/cmdline`).startsWith("buildah-oci-runtime"));
    if (!isInRun && !child.killed) child.kill("SIGTERM");
    for (const pid of below) if (/^NSpid:.*\t1$/m.test(readText(`/proc/${pid}/status`))) kill(pid);
  }, LOOK_EVERY_MS);
  const limit = setTimeout(() => {
    child.kill("SIGKILL");
    for (const stream of [child.stdout, child.stderr]) stream?.destroy();
  }, GRACE_MS);
  child.once("close", () => {
    clearInterval(looking);
    clearTimeout(limit);
    // Helpers that copy files outlive the builder, in its process group.
    kill(-leader);
  });
}

/** An abort waits for the program's end too, because the caller then removes the folder that it writes to. */
export async function runProgram(
  [program = "", ...args]: readonly string[],
  options: ProgramOptions,
): Promise<void> {
  const { environment, onLine, onOutput, secrets = [], signal } = options;
  signal.throwIfAborted();
  // Ctrl-C must not reach the builder's helpers, through which it stops its containers.
  const child = spawn(program, args, {
    detached: true,
    stdio: ["ignore", "pipe", "pipe"],
    env: { ...process.env, ...environment },
  });
  using _ = addAbortListener(signal, () => interrupt(child));
  const hidden = secrets.flatMap(linesOfSecret).sort((a, b) => b.length - a.length);
  let reason = "";
  for (const input of [child.stdout, child.stderr])
    createInterface({ input }).on("line", (raw) => {
      const line = hidden.reduce((text, secret) => text.replaceAll(secret, "***"), raw);
      if (input === child.stderr) reason = line.trim().replace(/^error: /i, "") || reason;
      else onOutput?.(line);
      onLine?.(line);
    });
  await once(child, "close");
  signal.throwIfAborted();
  if (child.exitCode !== 0)
    throw new GodwitError(
      "unavailable",
      reason.slice(0, 1_000) || `${program} ended with ${child.signalCode ?? child.exitCode}`,
    );
}
