/** Makes the user namespace of a system container, and the network and time namespaces that belong to it. */

import { spawn } from "node:child_process";
import { randomInt } from "node:crypto";
import { statSync, writeFileSync } from "node:fs";
import { uptime } from "node:os";

import { GodwitError } from "../../../shared/error.ts";
import { GUEST_IDS, GUEST_ROOT } from "../../model/guest.ts";
import { mustRun } from "../../../shared/programs/command.ts";
import { mount, MountFlag } from "../../../shared/linux/process.ts";
import { unmountBelow } from "../../native/remove-tree.ts";
import type { ContainerPaths } from "../container/paths.ts";

const TIMEOUT_MS = 30_000;

/**
 * Picks a user of the host, above all those of guests, to own a user namespace. The kernel counts the inotify instances,
 * watches and queued signals of a whole namespace against its owner's limits, so all guests of root would share its 128
 * instances. An owner has no files, and two guests that get the same one by chance only share those limits.
 */
const newOwner = (): number => randomInt(GUEST_ROOT + GUEST_IDS, 2 ** 31);

/** Returns unshare's options for a time namespace whose clocks start now, as after a boot. CRIU keeps them in moves. */
function ownClocks(): string[] {
  // Start at one second, because no clock may be negative and no process may have the start time 0.
  const back = (seconds: number): number => 1 - Math.floor(seconds);
  return ["--time", `--boottime=${back(uptime())}`, `--monotonic=${back(process.hrtime()[0])}`];
}

/**
 * The namespaces outlive this call as mounts, so that runc and CRIU can join them. A process with threads
 * cannot make a user namespace, so a child does, and holds it until its input ends.
 *
 * @param networkName Name of the network namespace for `ip netns`.
 */
export async function makeGuestNamespaces(paths: ContainerPaths, networkName: string): Promise<void> {
  // The capability is for hosts that allow no user namespaces to ordinary users.
  const asOwner = [`--reuid=${newOwner()}`, "--inh-caps=+sys_admin", "--ambient-caps=+sys_admin"];
  using holder = spawn("setpriv", [...asOwner, "unshare", "--user", "--net", ...ownClocks(), "cat"], {
    cwd: "/",
    timeout: TIMEOUT_MS,
  });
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
  for (const [name, path] of Object.entries({
    user: paths.userNamespace,
    time_for_children: paths.timeNamespace,
  })) {
    await unmountBelow(path);
    writeFileSync(path, "");
    mount(`/proc/${holder.pid}/ns/${name}`, path, null, MountFlag.bind);
  }
  await mustRun("ip", ["netns", "attach", networkName, String(holder.pid)]);
}

/** Fails a restore whose first process is in another user namespace: the dump could then choose its uid mapping. */
export function checkInside(userPath: string, pid: number): void {
  if (statSync(`/proc/${pid}/ns/user`).ino !== statSync(userPath).ino)
    throw new GodwitError(
      "internal",
      "CRIU did not enter the container's user namespace; run deploy/setup.sh",
    );
}
