/**
 * Runs the small tools of which every start and move needs a dozen. Node forks to start a program, which copies the agent's page
 * tables, blocks it for milliseconds, and makes it fault on each page that it writes afterwards. posix_spawn(3) does none of that.
 */

import { closeSync, writeSync } from "node:fs";
import { Socket } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import { getSystemErrorName } from "node:util";

import koffi from "koffi";

import { GodwitError } from "../../shared/error.ts";
import { failureOf } from "../../shared/programs/command.ts";
import { makeMemfd } from "./memfd.ts";
import { openPipe } from "./sockets.ts";
import { withinNetwork } from "./within-namespace.ts";

const libc = koffi.load(null);
const initActions = libc.func("int posix_spawn_file_actions_init(void *actions)");
const addDup2 = libc.func("int posix_spawn_file_actions_adddup2(void *actions, int from, int to)");
const destroyActions = libc.func("int posix_spawn_file_actions_destroy(void *actions)");
const spawnp = libc.func(
  "int posix_spawnp(_Out_ int *pid, const char *file, void *actions, void *attributes, const char **argv, const char **envp)",
);
const waitpid = libc.func("int waitpid(int pid, _Out_ int *status, int options)");

/** glibc's posix_spawn_file_actions_t has 80 bytes. */
const ACTIONS_BYTES = 256;
const WNOHANG = 1;
const KEPT_CHARACTERS = 16_384;

interface ToolOptions {
  readonly input?: string;
  /** The path of the network namespace in which it runs. By default, that is the host's. */
  readonly network?: string | undefined;
  readonly timeoutMs?: number;
}

/** Returns the pid. The program has the namespaces of the calling thread. */
function spawn(argv: readonly string[], input: string, output: number): number {
  const check = (errno: number): void => {
    if (errno === 0) return;
    const code = getSystemErrorName(-errno);
    throw GodwitError.from(Object.assign(new Error(`spawn ${argv[0]} ${code}`), { code }));
  };
  using opened = new DisposableStack();
  const file = opened.adopt(makeMemfd(Buffer.from("input"), false), closeSync);
  const bytes = Buffer.from(input);
  for (let at = 0; at < bytes.length;) at += writeSync(file, bytes, at, bytes.length - at, at);
  const actions = Buffer.alloc(ACTIONS_BYTES);
  check(initActions(actions));
  opened.defer(() => destroyActions(actions));
  for (const [to, from] of [file, output, output].entries()) check(addDup2(actions, from, to));
  const environment = Object.entries(process.env).map(([name, value]) => `${name}=${value}`);
  const pid: [number] = [0];
  check(spawnp(pid, argv[0], actions, null, [...argv, null], [...environment, null]));
  return pid[0];
}

/** Reaps a child that is about to end, and returns its exit code as shells do. */
async function reap(pid: number): Promise<number> {
  const status: [number] = [0];
  for (let pauseMs = 1; ; pauseMs = Math.min(100, pauseMs + 1)) {
    const found: number = waitpid(pid, status, WNOHANG);
    if (found < 0) throw new GodwitError("internal", `waitpid: errno ${koffi.errno()}`);
    const signal = status[0] & 0x7f;
    if (found === pid) return signal === 0 ? status[0] >> 8 : 128 + signal;
    await delay(pauseMs);
  }
}

/** Like `mustRun`, for a program whose output matters only if it fails. */
export async function runTool(
  program: string,
  args: readonly string[],
  { input = "", network, timeoutMs = 30_000 }: ToolOptions = {},
): Promise<void> {
  const [readEnd, writeEnd] = openPipe();
  const output = new Socket({ fd: readEnd, writable: false }).setEncoding("utf8");
  let said = "";
  output.on("data", (piece: string) => (said = (said + piece).slice(-KEPT_CHARACTERS)));
  output.on("error", ({ message }) => (said += message));
  const start = (): number => spawn([program, ...args], input, writeEnd);
  let pid: number;
  try {
    pid = network === undefined ? start() : withinNetwork(network, start);
  } finally {
    closeSync(writeEnd);
  }
  const ended = Promise.withResolvers<number>();
  output.once("close", () => void reap(pid).then(ended.resolve, ended.reject));
  // A program that hangs in the kernel is reaped whenever it ends, and nobody waits for that.
  using _deadline = setTimeout(() => {
    process.kill(pid, "SIGKILL");
    ended.reject(new GodwitError("deadline", `${program} ${args[0] ?? ""} did not end in time`));
  }, timeoutMs);
  const code = await ended.promise;
  if (code !== 0) throw failureOf(program, args, code, said);
}
