/** Makes the user namespace of a system or isolated container, and the network and time namespaces that belong to it. */

import { randomInt } from "node:crypto";
import { once } from "node:events";
import { statSync, writeFileSync } from "node:fs";
import { uptime } from "node:os";
import { dirname } from "node:path";

import { isIsolated } from "../../../proto/contract/isolation.ts";
import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { GodwitError } from "../../../shared/error.ts";
import { GUEST_IDS, GUEST_ROOT, isGuest } from "../../model/guest.ts";
import { mount, MountFlag } from "../../../shared/linux/process.ts";
import { inTime, textOf } from "../../../shared/programs/command.ts";
import { findOwnProgram } from "../../../shared/programs/installed.ts";
import { idRangeOf, ownerOf, storedMapOf } from "../../model/user-ids.ts";
import { Program } from "../../native/program.ts";
import { unmountBelow } from "../../native/remove-tree.ts";
import { runTool } from "../../native/run-tool.ts";
import { deniedNamespaces } from "../container/confinement.ts";
import type { ContainerPaths } from "../container/paths.ts";
import type { Attachment } from "../network/attachment.ts";

/**
 * Picks a user of the host, above all those of guests, to own a user namespace. The kernel counts the inotify instances,
 * watches and queued signals of a whole namespace against its owner's limits, so all guests of root would share its 128
 * instances. An owner has no files, and two guests that get the same one by chance only share those limits.
 */
const newOwner = (): number => randomInt(GUEST_ROOT + GUEST_IDS, 2 ** 31);

const [CLONE_NEWTIME, CLONE_NEWNET] = [0x80, 0x4000_0000];

/** Returns the setting that makes a time namespace's clocks start now, as after a boot. CRIU keeps them in moves. */
function ownClocks(): string[] {
  // Start at one second, because no clock may be negative and no process may have the start time 0.
  const back = (seconds: number): number => 1 - Math.floor(seconds);
  return [
    "/proc/self/timens_offsets",
    `boottime ${back(uptime())} 0\nmonotonic ${back(process.hrtime()[0])} 0\n`,
  ];
}

/**
 * Returns the settings that forbid further namespaces also while a dump suspends seccomp. The container cannot change them,
 * because its /proc/sys is read-only. runc and CRIU need the other kinds, which take CAP_SYS_ADMIN.
 */
function noNesting(spec: ContainerSpec): string[] {
  const kinds = deniedNamespaces(spec).includes(CLONE_NEWNET) ? ["user", "net"] : ["user"];
  return kinds.flatMap((kind) => [`/proc/sys/user/max_${kind}_namespaces`, "0"]);
}

/** Runs agent/c/platform/unshare.c, which holds the namespaces until the stack is disposed. Returns its pid. */
async function hold(
  stack: AsyncDisposableStack,
  words: readonly (number | string)[],
  map: string,
): Promise<number> {
  const program = findOwnProgram("unshare");
  if (program === undefined)
    throw new GodwitError("refused", "godwit-unshare is not built here; run deploy/setup.sh");
  const holder = stack.use(new Program([program, ...words.map(String)], ["pipe", "pipe", "pipe"]));
  const end = Promise.race([once(holder.pipe(1), "data"), textOf(holder.pipe(2))]);
  const answer = await inTime("godwit-unshare", holder, end, {});
  if (typeof answer === "string")
    throw new GodwitError("unavailable", `cannot make a user namespace: ${answer.trim()}`);
  for (const name of ["uid_map", "gid_map"]) writeFileSync(`/proc/${holder.pid}/${name}`, map);
  return holder.pid;
}

async function keep(pid: number, name: string, path: string): Promise<void> {
  await unmountBelow(path);
  writeFileSync(path, "");
  mount(`/proc/${pid}/ns/${name}`, path, null, MountFlag.bind);
}

/** `ip netns` makes its folder a shared mount when it first needs it, and would hide the mounts that are in it by then. */
function isPreparedByIp(folder: string): boolean {
  try {
    mount("none", folder, null, MountFlag.shared);
    return true;
  } catch {
    return false;
  }
}

/** The namespaces outlive this call as mounts, so that runc and CRIU can join them. */
export async function makeUserNamespaces(
  spec: ContainerSpec,
  paths: ContainerPaths,
  { namespace, namespacePath }: Attachment,
): Promise<void> {
  await using holders = new AsyncDisposableStack();
  const [owner, { count, root }] = [isIsolated(spec) ? ownerOf(spec) : newOwner(), idRangeOf(spec)];
  const flags = CLONE_NEWNET | (isGuest(spec) ? CLONE_NEWTIME : 0);
  const settings = [...(isGuest(spec) ? ownClocks() : []), ...(isIsolated(spec) ? noNesting(spec) : [])];
  const [pid, storedPid] = await Promise.all([
    hold(holders, [owner, flags, ...settings], `0 ${root} ${count}\n`),
    isIsolated(spec) ? hold(holders, [0, 0], storedMapOf(spec)) : undefined,
  ]);
  await keep(pid, "user", paths.userNamespace);
  if (isGuest(spec)) await keep(pid, "time_for_children", paths.timeNamespace);
  if (storedPid !== undefined) await keep(storedPid, "user", paths.storedNamespace);
  if (isPreparedByIp(dirname(namespacePath))) await keep(pid, "net", namespacePath);
  else await runTool("ip", ["netns", "attach", namespace, String(pid)]);
}

/** Fails a restore whose first process is in another user namespace: the dump could then choose its uid mapping. */
export function checkInside(userPath: string, pid: number): void {
  if (statSync(`/proc/${pid}/ns/user`).ino !== statSync(userPath).ino)
    throw new GodwitError(
      "internal",
      "CRIU did not enter the container's user namespace; run deploy/setup.sh",
    );
}
