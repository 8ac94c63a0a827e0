/** Runs restic, and extracts the reason when it fails. */

import { text } from "node:stream/consumers";
import { GodwitError } from "../../../shared/error.ts";
import { outputOf, runWithInput } from "../../../shared/programs/piped-command.ts";
import type { BackupConfig } from "../config.ts";

/** restic has no timeout of its own for a server that accepts a connection and then sends nothing. */
const SILENT_MS = 900_000;
export const LONGEST_REWRITE_MS = 6 * 3_600_000;

/** restic suggests a missing repository after any failure to open one. Only these messages mean that it really is missing. */
const NO_REPOSITORY =
  /unable to open (config file|repo).*(no such file|(specified key|specified bucket|file|<config\/>) does not exist)/;

/** Picks the reason out of what restic has written to standard error. */
export function reasonIn(said: string): string {
  const lines = said.split("\n").filter((line) => line.trim() !== "");
  const reason =
    lines.find((line) => /^Fatal: |repository is already locked/.test(line)) ??
    lines
      .filter((line) => !line.includes("returned error, retrying"))
      .slice(-2)
      .join(" | ");
  if (NO_REPOSITORY.test(reason))
    return "the backup repository does not exist; if it is new, run 'godwit backup init'";
  return `restic: ${reason.replace(/^Fatal: /, "") || "it was killed"}`;
}

function explained(error: unknown): GodwitError {
  const failure = GodwitError.from(error);
  if (failure.code !== "internal") return failure;
  const said = failure.cause;
  if (typeof said === "string") return new GodwitError("refused", reasonIn(said), { cause: error });
  const message = failure.message.includes("ENOENT")
    ? "restic is not installed on the API's machine"
    : failure.message;
  return new GodwitError("refused", message, { cause: error });
}

/** Aborts when `refresh` has not been called for a while. */
function watchdog(given: AbortSignal, patienceMs: number) {
  const silence = new AbortController();
  const reason = new GodwitError("deadline", "the backup repository does not answer");
  const timer = setTimeout(() => silence.abort(reason), patienceMs);
  return {
    signal: AbortSignal.any([given, silence.signal]),
    refresh: (): void => void timer.refresh(),
    [Symbol.dispose]: (): void => clearTimeout(timer),
  };
}

export class Restic {
  readonly #flags: readonly string[];

  constructor({ passwordFile, repository }: BackupConfig, cacheFolder: string) {
    this.#flags = [
      "--quiet",
      "--repo",
      repository,
      "--password-file",
      passwordFile,
      "--cache-dir",
      cacheFolder,
    ];
  }

  async *output(args: readonly string[], given: AbortSignal, patienceMs = SILENT_MS): AsyncGenerator<Buffer> {
    using watch = watchdog(given, patienceMs);
    await using output = outputOf("restic", [...this.#flags, ...args], watch.signal);
    try {
      for await (const bytes of output) {
        yield bytes;
        watch.refresh();
      }
    } catch (error) {
      watch.signal.throwIfAborted();
      throw explained(error);
    }
  }

  run(args: readonly string[], signal: AbortSignal, patienceMs = SILENT_MS): Promise<string> {
    return text(this.output(args, signal, patienceMs));
  }

  /** If `input` fails, restic is killed before it sees EOF, so that it stores no truncated data. */
  async feed(args: readonly string[], input: AsyncIterable<Buffer>, given: AbortSignal): Promise<void> {
    using watch = watchdog(given, SILENT_MS);
    async function* watched(): AsyncGenerator<Buffer> {
      for await (const bytes of input) {
        watch.refresh();
        yield bytes;
      }
    }
    await runWithInput("restic", [...this.#flags, ...args], watched(), watch.signal).catch(
      (error: unknown) => {
        throw explained(error);
      },
    );
  }
}
