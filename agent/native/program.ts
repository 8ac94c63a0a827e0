/**
 * Starts programs with posix_spawn(3). Node forks for that, which copies the agent's page tables, blocks it for milliseconds,
 * and makes it fault on each page that it writes afterwards. Every start and every move needs a dozen programs.
 */

import { closeSync, openSync } from "node:fs";
import { Socket } from "node:net";
import { getSystemErrorName } from "node:util";

import koffi from "koffi";

import { GodwitError } from "../../shared/error.ts";
import { openPipe } from "./sockets.ts";

const libc = koffi.load(null);
const initActions = libc.func("int posix_spawn_file_actions_init(void *actions)");
const addDup2 = libc.func("int posix_spawn_file_actions_adddup2(void *actions, int from, int to)");
const addChdir = libc.func("int posix_spawn_file_actions_addchdir_np(void *actions, const char *path)");
const destroyActions = libc.func("int posix_spawn_file_actions_destroy(void *actions)");
const initAttributes = libc.func("int posix_spawnattr_init(void *attributes)");
const setFlags = libc.func("int posix_spawnattr_setflags(void *attributes, short flags)");
const setDefaultSignals = libc.func("int posix_spawnattr_setsigdefault(void *attributes, const void *set)");
const spawnp = libc.func(
  "int posix_spawnp(_Out_ int *pid, const char *file, void *actions, void *attributes, const char **argv, const char **envp)",
);
const waitpid = libc.func("int waitpid(int pid, _Out_ int *status, int options)");

/** This is more than glibc's file actions, attributes and sets of signals need. */
const OPAQUE_BYTES = 512;
const POSIX_SPAWN_SETSIGDEF = 4;
const WNOHANG = 1;
/** SIGCHLD is not delivered to worker threads and does not keep Node alive, so a timer also polls for the exit. */
const LOOK_MS = 250;

/** Node ignores SIGPIPE, and a container must not inherit that. */
const attributes = Buffer.alloc(OPAQUE_BYTES);
initAttributes(attributes);
setDefaultSignals(attributes, Buffer.alloc(OPAQUE_BYTES, 0xff));
setFlags(attributes, POSIX_SPAWN_SETSIGDEF);

const reapers = new Set<() => void>();
process.on("SIGCHLD", () => reapers.forEach((reap) => reap()));

/** Disposing of it kills the program, and waits until it is gone. */
export class Program implements AsyncDisposable {
  readonly pid: number;
  /** This resolves with the exit code as shells give it, or with -1 if that is lost. */
  readonly exited: Promise<number>;
  readonly #pipes = new Map<number, Socket>();
  #hasEnded = false;

  /**
   * The program has the namespaces of the calling thread.
   * @param descriptors become the program's descriptors 0, 1, 2 and so on. A number in the list must be above that range.
   */
  constructor(
    argv: readonly string[],
    descriptors: readonly (number | "ignore" | "pipe")[],
    environment = process.env,
  ) {
    const check = (errno: number): void => {
      if (errno === 0) return;
      const code = getSystemErrorName(-errno);
      throw GodwitError.from(Object.assign(new Error(`spawn ${argv[0]} ${code}`), { code }));
    };
    using lent = new DisposableStack();
    using undo = new DisposableStack();
    undo.defer(() => this.#pipes.forEach((pipe) => pipe.destroy()));
    const actions = Buffer.alloc(OPAQUE_BYTES);
    check(initActions(actions));
    lent.defer(() => destroyActions(actions));
    for (const [to, from] of descriptors.entries())
      check(
        addDup2(actions, typeof from === "number" ? from : lent.adopt(this.#open(from, to), closeSync), to),
      );
    check(addChdir(actions, "/"));
    const variables = Object.entries(environment).map(([name, value]) => `${name}=${value}`);
    const pid: [number] = [0];
    check(spawnp(pid, argv[0], actions, attributes, [...argv, null], [...variables, null]));
    undo.move();
    [this.pid] = pid;
    this.exited = this.#reaped();
  }

  /** Opens /dev/null or a pipe, and returns the descriptor to pass to the program. */
  #open(kind: "ignore" | "pipe", descriptor: number): number {
    if (kind === "ignore") return openSync("/dev/null", "r+");
    const [readEnd, writeEnd] = openPipe();
    const writable = descriptor === 0;
    const ours = new Socket({ fd: writable ? writeEnd : readEnd, readable: !writable, writable });
    this.#pipes.set(
      descriptor,
      ours.on("error", () => undefined),
    ); // the exit code reports failures
    return writable ? readEnd : writeEnd;
  }

  async #reaped(): Promise<number> {
    const { promise, resolve } = Promise.withResolvers<number>();
    const reap = (): void => {
      const status: [number] = [0];
      const found: number = waitpid(this.pid, status, WNOHANG);
      if (found === 0) return;
      this.#hasEnded = reapers.delete(reap);
      this.#pipes.get(0)?.destroy();
      const signal = status[0] & 0x7f;
      resolve(found < 0 ? -1 : signal === 0 ? status[0] >> 8 : 128 + signal);
    };
    reapers.add(reap);
    using _looking = setInterval(reap, LOOK_MS);
    return await promise;
  }

  pipe(descriptor: number): Socket {
    const pipe = this.#pipes.get(descriptor);
    if (pipe === undefined) throw new GodwitError("internal", `descriptor ${descriptor} is no pipe`);
    return pipe;
  }

  kill(): void {
    if (!this.#hasEnded) process.kill(this.pid, "SIGKILL");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.kill();
    await this.exited;
    for (const pipe of this.#pipes.values()) pipe.destroy();
  }
}
