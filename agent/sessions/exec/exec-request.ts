/** Checks a client's exec request and turns it into the process that runc starts. */

import { isAbsolute } from "node:path";

import { GodwitError } from "../../../shared/error.ts";
import type { ExecOpen } from "../../../proto/gen/godwit/v1/agent.ts";
import { ORDINARY_OOM_SCORE, type Restrictions, withHome } from "../../runtime/container/bundle.ts";
import { resolveUser } from "../../runtime/container/rootfs.ts";
import { runCommand } from "../../../shared/programs/command.ts";
import { checkOutputSubject } from "../clients.ts";
import type { OciProcess } from "./runc-exec.ts";

export interface ExecDefaults extends Partial<Restrictions> {
  readonly env: readonly string[];
  readonly cwd: string;
  /** These words precede runc; see `confinerOf`. */
  readonly confiner?: readonly string[];
  readonly user?: string;
  readonly groupAdd?: readonly string[] | undefined;
  readonly homeOf?: (uid: number) => string;
}

/** @throws GodwitError `invalid`, with what is wrong in the request */
export function checkRequest(open: ExecOpen): void {
  const invalid = (what: string): never => {
    throw new GodwitError("invalid", what);
  };
  checkOutputSubject(open.outputSubject);
  if (open.command.length === 0 || open.command[0] === "") invalid("there is no command to run");
  if (open.workingDir !== "" && !isAbsolute(open.workingDir)) {
    invalid(`the working directory '${open.workingDir}' is not an absolute path`);
  }
  for (const key of Object.keys(open.env)) {
    if (key === "" || key.includes("=")) invalid(`'${key}' cannot be the name of an environment variable`);
  }
  const texts = [
    ...open.command,
    open.workingDir,
    open.user,
    ...Object.keys(open.env),
    ...Object.values(open.env),
  ];
  if (texts.some((text) => text.includes("\0")))
    invalid("the command, its user, its working directory or its environment contains a NUL byte");
}

export async function processOf(
  open: ExecOpen,
  defaults: ExecDefaults,
  initPid: () => Promise<number>,
): Promise<OciProcess> {
  const user = open.user || (defaults.user ?? "");
  const env = new Map<string, string>(open.tty ? [["TERM", "xterm"]] : []);
  for (const entry of defaults.env) {
    const at = entry.indexOf("=");
    if (at > 0) env.set(entry.slice(0, at), entry.slice(at + 1));
  }
  for (const [key, value] of Object.entries(open.env)) env.set(key, value);
  const resolved =
    user === "" && !defaults.groupAdd?.length
      ? { uid: 0, gid: 0, additionalGids: [] }
      : resolveUser(`/proc/${await initPid()}/root`, user, defaults.groupAdd);
  return {
    terminal: open.tty,
    ...(open.tty
      ? { consoleSize: { height: inCharacters(open.rows, 24), width: inCharacters(open.columns, 80) } }
      : {}),
    user: resolved,
    args: open.command,
    env: withHome(
      [...env].map(([key, value]) => `${key}=${value}`),
      defaults.homeOf?.(resolved.uid),
    ),
    cwd: open.workingDir || defaults.cwd || "/",
    noNewPrivileges: defaults.noNewPrivileges ?? true,
    oomScoreAdj: ORDINARY_OOM_SCORE,
    ...(defaults.rlimits === undefined ? {} : { rlimits: defaults.rlimits }),
  };
}

/** Rows or columns of a terminal. The kernel stores them in 16 bits, and runc drops any higher bits. */
const inCharacters = (size: number, usual: number): number => Math.min(size || usual, 0xffff);

/** Returns the host pid of the container's first process, as runc knows it. */
export async function initPidOf(
  runcPath: string,
  runcArguments: readonly string[],
  containerId: string,
  signal: AbortSignal,
): Promise<number> {
  const { code, stdout, stderr } = await runCommand(runcPath, [...runcArguments, "state", containerId], {
    signal,
  });
  if (code !== 0)
    throw new GodwitError("unavailable", `could not find the container's processes: ${stderr.trim()}`);
  const { pid } = JSON.parse(stdout) as { pid: number };
  if (pid <= 0) throw new GodwitError("refused", "the container is not running");
  return pid;
}
