/** Decompresses with Debian's xz and bzip2, for which Node has no functions. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { GodwitError } from "../../../shared/error.ts";

/**
 * The limit keeps a hostile archive from asking for gigabytes. `xz -9` needs 65 MiB, and archives that were compressed
 * with a larger dictionary are rare.
 */
const PROGRAMS = {
  xz: { args: ["--decompress", "--stdout", "--memlimit-decompress=512MiB"], package: "xz-utils" },
  bzip2: { args: ["--decompress", "--stdout"], package: "bzip2" },
} as const;

/**
 * Yields the uncompressed data. Errors of `source` are passed on.
 * @throws an Error with the program's message when the data is damaged; GodwitError `unavailable` when the program is
 * not installed
 */
export async function* decompressWith(
  program: keyof typeof PROGRAMS,
  source: AsyncIterable<Buffer>,
): AsyncGenerator<Buffer, void, undefined> {
  const { args, package: name } = PROGRAMS[program];
  const child = spawn(program, args, { stdio: "pipe", cwd: "/" });
  let said = "";
  child.stderr.setEncoding("utf8").on("data", (text: string) => (said = `${said}${text}`.slice(0, 1_000)));
  const ended = new Promise<number | null>((resolve, reject) => {
    child.once("error", reject);
    child.once("close", resolve);
  });
  ended.catch(() => undefined); // awaited below
  const stop = new AbortController();
  const fed = feed(child.stdin, source, stop).catch((error: unknown) => {
    child.kill("SIGKILL");
    return { error };
  });
  try {
    for await (const chunk of child.stdout) yield chunk as Buffer;
    const failure = await fed;
    if (failure !== undefined) throw failure.error;
    if ((await ended) !== 0) throw new Error(said.trim().split("\n")[0] ?? "");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
    throw new GodwitError(
      "unavailable",
      `${program} is missing on the API's host; install the package ${name} there`,
    );
  } finally {
    stop.abort();
    child.kill("SIGKILL");
  }
}

/** Writes all data, or as much as the program takes. Its exit code says why it takes no more. */
async function feed(
  input: NodeJS.WritableStream,
  source: AsyncIterable<Buffer>,
  stop: AbortController,
): Promise<undefined> {
  input.on("error", () => stop.abort()).on("close", () => stop.abort());
  for await (const chunk of source) {
    if (stop.signal.aborted) return;
    if (!input.write(chunk)) await once(input, "drain", { signal: stop.signal }).catch(() => undefined);
  }
  input.end();
}
