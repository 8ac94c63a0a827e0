/** Runs the process that unpacks an image layer. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";

import { type ErrorCode, GodwitError } from "../../../shared/error.ts";
import { inBackground } from "../../../shared/programs/background.ts";

const PROGRAM = fileURLToPath(new URL("unpack-main.ts", import.meta.url));
/** Node can deadlock with its compiler's threads while it exits, so the process is killed this long after its answer. */
const EXIT_MS = 3_000;

export interface Unpacked {
  readonly entries: number;
  readonly bytes: number;
}

export type UnpackAnswer = Unpacked | { readonly code: ErrorCode; readonly message: string };

/**
 * Unpacks a layer into an empty folder in a separate process (unpack-main.ts). When this returns, the layer
 * is on the disk. The process has ended when this returns or throws, even if `signal` aborts.
 * @param compressed the layer's tar, compressed with zstd; errors of this iterable are passed on
 * @param diffId SHA-256 of the tar
 */
export async function unpackInBackground(
  folder: string,
  compressed: AsyncIterable<Uint8Array>,
  diffId: string,
  signal: AbortSignal,
): Promise<Unpacked> {
  signal.throwIfAborted();
  const child = spawn(...inBackground(process.execPath, [PROGRAM, folder, diffId]), {
    stdio: ["pipe", "pipe", "inherit"],
    cwd: "/",
  });
  const kill = (): void => void child.kill("SIGKILL");
  signal.addEventListener("abort", kill, { once: true });
  const ended = new Promise<string>((resolve, reject) => {
    let said = "";
    child.stdout.setEncoding("utf8").on("data", (piece: string) => (said += piece));
    child.stdout.once("data", () => setTimeout(kill, EXIT_MS).unref());
    child.once("error", reject);
    child.once("close", () => resolve(said));
  });
  ended.catch(() => undefined); // awaited below
  let failure: { readonly error: unknown } | undefined;
  try {
    await feed(child.stdin, compressed);
  } catch (error) {
    failure = { error };
    kill();
  }
  const said = await ended;
  signal.removeEventListener("abort", kill);
  signal.throwIfAborted();
  if (failure !== undefined) throw failure.error;
  if (said === "")
    throw new GodwitError("unavailable", "the process that unpacks the image layer was killed; try again");
  const answer = JSON.parse(said) as UnpackAnswer;
  if ("code" in answer) throw new GodwitError(answer.code, answer.message);
  return answer;
}

/** Writes the bytes until all are written or the process stops reading. Its answer then gives the reason. */
async function feed(input: NodeJS.WritableStream, bytes: AsyncIterable<Uint8Array>): Promise<void> {
  const closed = new AbortController();
  input.on("error", () => closed.abort()).on("close", () => closed.abort());
  for await (const piece of bytes) {
    if (closed.signal.aborted) return;
    if (!input.write(piece)) await once(input, "drain", { signal: closed.signal }).catch(() => undefined);
  }
  input.end();
}
