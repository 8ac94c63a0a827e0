/** Runs skopeo, retries after transient errors of the registry, and explains its failures. */

import { spawn } from "node:child_process";
import { addAbortListener, once } from "node:events";
import { buffer, text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { type ErrorCode, GodwitError, messageOf } from "../../shared/error.ts";

/** skopeo's own `--retry-times` covers broken connections, but not these answers. */
const SERVER_FAULT = /(status:|StatusCode:|from registry) 5\d\d\b/;
const PAUSES_MS = [500, 2_000, 5_000];

/** skopeo's exit code does not tell the reasons apart, so its error message is matched. The first match wins. */
const FAILURES: readonly (readonly [RegExp, ErrorCode, advice?: string])[] = [
  [SERVER_FAULT, "unavailable"],
  [/no space left|disk quota exceeded/, "exhausted", "set TMPDIR to a folder with more room"],
  [
    / toomanyrequests|too many requests| 429\b/i,
    "unavailable",
    "the registry limits pulls: try later, or after 'skopeo login'",
  ],
  // Registries give the same answer for a private repository as for one that does not exist.
  [
    /: (unauthorized|denied)|resource is denied|authentication required| 40[13]\b/,
    "not-found",
    "check the name; a private registry needs 'skopeo login' first",
  ],
  [
    /(manifest|name) unknown| 404\b|no image found|Invalid source name|reading manifest .*not found/,
    "not-found",
  ],
];

interface SkopeoOptions {
  /** The prefix of error messages. */
  readonly failure: string;
  /** Sends the output to standard error, and returns none. */
  readonly showsProgress?: boolean;
  readonly signal: AbortSignal;
}

async function attempt(args: readonly string[], { failure, showsProgress, signal }: SkopeoOptions) {
  signal.throwIfAborted();
  const child = spawn("skopeo", ["--override-os=linux", "--override-arch=amd64", ...args], {
    stdio: ["inherit", showsProgress ? 2 : "pipe", "pipe"],
  });
  // An abort waits for the end too, because the caller then removes the folder that skopeo writes to.
  using _ = addAbortListener(signal, () => child.kill("SIGKILL"));
  const [output, said] = await Promise.all([
    child.stdout ? buffer(child.stdout) : Buffer.alloc(0),
    child.stderr ? text(child.stderr) : "",
    once(child, "close"),
  ]).catch((cause: unknown) => {
    throw new GodwitError("refused", `${failure}: is skopeo installed? (${messageOf(cause)})`, { cause });
  });
  signal.throwIfAborted();
  if (child.exitCode === 0) return { output };
  const words =
    /level=fatal msg="(.*)"/.exec(said)?.[1]?.replaceAll("\\n", " ").replaceAll('\\"', '"') ?? said;
  return {
    output,
    reason:
      words.replace(/[\p{C}\s]+/gu, " ").trim() || `skopeo ended with ${child.signalCode ?? child.exitCode}`,
  };
}

/** Returns what skopeo prints. */
export async function skopeo(args: readonly string[], options: SkopeoOptions): Promise<Buffer> {
  for (const pausesMs = [...PAUSES_MS]; ;) {
    const { output, reason } = await attempt(args, options);
    if (reason === undefined) return output;
    if (!SERVER_FAULT.test(reason) || pausesMs.length === 0) {
      const [, code = "unavailable", advice] = FAILURES.find(([words]) => words.test(reason)) ?? [];
      throw new GodwitError(
        code,
        `${options.failure} (${reason.slice(0, 1_000)})${advice ? `; ${advice}` : ""}`,
      );
    }
    await sleep(pausesMs.shift(), undefined, { signal: options.signal });
  }
}
