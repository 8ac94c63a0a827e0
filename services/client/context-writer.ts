/** Changes a user's contexts. Readers need no lock, because each file is replaced atomically. */

import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";

import { GodwitError, messageOf } from "../../shared/error.ts";
import { lockFile } from "../../shared/files/lock.ts";
import { replaceFileSync } from "../../shared/files/replace-file.ts";
import {
  type Context,
  contextFile,
  contextsFolder,
  currentContext,
  currentFile,
  type Environment,
} from "./contexts.ts";

/** A refresh holds the lock for two requests, each of which ends after ten seconds. */
const WAIT_SECONDS = 30;

function replace(path: string, text: string): void {
  try {
    replaceFileSync(path, `${text}\n`, "synced");
  } catch (cause) {
    throw new GodwitError("refused", `cannot write ${path}: ${messageOf(cause)}`, { cause });
  }
}

/** Locks stay in a folder of their own. Removing one would let two processes lock two different files. */
async function lock(path: string, env: Environment): Promise<Disposable> {
  const folder = join(contextsFolder(env), "locks");
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const held = await lockFile(join(folder, path.slice(path.lastIndexOf("/") + 1)), WAIT_SECONDS);
  if (held !== undefined) return held;
  throw new GodwitError("refused", `another command has been changing ${path} for ${WAIT_SECONDS} s`);
}

export interface LockedContext extends Disposable {
  write(context: Context): void;
  remove(): Promise<void>;
}

/** Read the context only after this has resolved: another process may have changed it until then. */
export async function lockContext(name: string, env: Environment): Promise<LockedContext> {
  const path = contextFile(name, env);
  const held = await lock(path, env);
  return {
    write: (context) => replace(path, JSON.stringify(context, undefined, 2)),
    async remove() {
      if (currentContext(env) === name) await setCurrent(undefined, env);
      rmSync(path, { force: true });
    },
    [Symbol.dispose]: () => held[Symbol.dispose](),
  };
}

export async function setCurrent(name: string | undefined, env: Environment): Promise<void> {
  const path = currentFile(env);
  using _ = await lock(path, env);
  if (name === undefined) rmSync(path, { force: true });
  else replace(path, name);
}
