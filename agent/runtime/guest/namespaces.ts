/** Makes the user namespace of a system container, and a network namespace that belongs to it. */

import { spawn } from "node:child_process";
import { statSync, writeFileSync } from "node:fs";

import { GodwitError } from "../../../proto/contract/error.ts";
import { GUEST_IDS, GUEST_ROOT } from "../../model/guest.ts";
import { mustRun } from "../../native/command.ts";
import { mount, MountFlag } from "../../native/process.ts";
import { unmountBelow } from "../../native/remove-tree.ts";

const TIMEOUT_MS = 30_000;

/**
 * Both namespaces outlive this call as mounts, so that runc and CRIU can join them. A process with threads
 * cannot make a user namespace, so a child does, and holds it until its input ends.
 *
 * @param userPath File on which the user namespace is mounted.
 * @param networkName Name of the network namespace for `ip netns`.
 */
export async function makeGuestNamespaces(userPath: string, networkName: string): Promise<void> {
  await unmountBelow(userPath);
  using holder = spawn("unshare", ["--user", "--net", "cat"], { cwd: "/", timeout: TIMEOUT_MS });
  await new Promise((resolve, reject) => {
    let complaint = "";
    holder.stderr.setEncoding("utf8").on("data", (text: string) => (complaint += text));
    holder.once("error", reject);
    holder.once("close", () =>
      reject(new GodwitError("unavailable", `cannot make a user namespace: ${complaint.trim()}`)),
    );
    // The echo shows that the namespaces exist. If the write fails, "close" has the reason.
    holder.stdout.once("data", resolve);
    holder.stdin.on("error", () => undefined).write("\n");
  });
  for (const map of ["uid_map", "gid_map"])
    writeFileSync(`/proc/${holder.pid}/${map}`, `0 ${GUEST_ROOT} ${GUEST_IDS}\n`);
  writeFileSync(userPath, "");
  mount(`/proc/${holder.pid}/ns/user`, userPath, null, MountFlag.bind);
  await mustRun("ip", ["netns", "attach", networkName, String(holder.pid)]);
}

/** Stops a restore whose first process is in another user namespace: the dump would choose its users. */
export function checkInside(userPath: string, pid: number): void {
  if (statSync(`/proc/${pid}/ns/user`).ino !== statSync(userPath).ino)
    throw new GodwitError(
      "internal",
      "CRIU did not enter the container's user namespace; run deploy/setup.sh",
    );
}
