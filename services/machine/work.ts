/** Provides the lock and the temporary folders on this machine for cluster-wide operations. */

import { mkdirSync, readFileSync, rmSync } from "node:fs";

import { GodwitError } from "../../shared/error.ts";
import { lockFile } from "../../shared/files/lock.ts";
import { FILES, storeOnce, WORK_DIR } from "./files.ts";

/** The kernel releases the lock when this process ends, however it ends. */
export async function takeLock({ waits = false } = {}): Promise<Disposable> {
  await storeOnce(FILES.lock, () => "");
  const held = await lockFile(FILES.lock, waits ? Infinity : 10);
  if (held === undefined)
    throw new GodwitError("refused", "another command is working on the cluster from this machine");
  return held;
}

/** Returns an empty folder, and so removes what a crash has left there. The caller must hold the lock. */
export function workFolder(name: string): { readonly path: string } & Disposable {
  const path = `${WORK_DIR}/${name}`;
  const remove = (): void => {
    if (readFileSync("/proc/self/mountinfo", "utf8").includes(path))
      throw new GodwitError("refused", `something is mounted in ${path}`);
    rmSync(path, { recursive: true, force: true });
  };
  remove();
  mkdirSync(path, { recursive: true, mode: 0o700 });
  return { path, [Symbol.dispose]: remove };
}
