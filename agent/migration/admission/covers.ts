/**
 * Adapts the covers (mounts that mask paths in /proc) to this host. Which of those paths exist depends on the kernel's
 * configuration and its modules. So the source may have lacked a path that has to be covered here, or the other way
 * round. Pure.
 */

import { MOUNTS_MAGIC } from "../../criu/dump-files/cgroup-mounts.ts";
import { imageEntries, imageOf } from "../../criu/dump-files/image-entries.ts";
import { MountEntry } from "./criu-messages.ts";
import { edited } from "../../criu/dump-files/edited-message.ts";
import type { HostRules } from "./host-rules.ts";
import { refuse } from "../refusal.ts";
import { readMessage } from "./strict-message.ts";

/** Numbers of the fields of a MountEntry. */
const Field = { id: 2, parent: 4, root: 6, path: 7, externalKey: 18 } as const;
/** The file in the container's /dev that is mounted over a file to cover it. */
const NOTHING = "/null";

/**
 * Removes covers for paths that this host does not have, and adds those that are missing here. Each new one
 * is copied from a similar mount.
 *
 * @param file CRIU's file of mounts, which has been checked
 * @param isHere whether this host's kernel has a path in /proc
 * @returns undefined when nothing has to change
 */
export function adaptCovers(
  file: Uint8Array,
  { covers, mounts: rules }: HostRules,
  isHere: (path: string) => boolean,
): Buffer | undefined {
  const mounts = Array.from(imageEntries(file, MOUNTS_MAGIC), (message) => ({
    message,
    // Unknown fields have already been dealt with when the whole dump was checked.
    ...readMessage(MountEntry, message, true),
  }));
  const at = (wanted: string): (typeof mounts)[number] =>
    mounts.find(({ path }) => path === wanted) ?? refuse(`nothing is mounted at '${wanted}'`);
  const kept = mounts.filter(({ path = "" }) => !covers.includes(path) || isHere(path));
  const missing = covers.filter((cover) => isHere(cover) && !mounts.some(({ path }) => path === cover));
  if (kept.length === mounts.length && missing.length === 0) return undefined;
  const firstId = Math.max(...mounts.map(({ id = 0 }) => id)) + 1;
  const added = missing.map((path, index) => {
    const rule = rules.get(path);
    const isMasked = rule?.type === undefined;
    let message = (isMasked ? at("/dev") : at("/proc/sys")).message;
    message = edited(message, [Field.id], firstId + index);
    message = edited(message, [Field.parent], at("/proc").id ?? 0);
    message = edited(message, [Field.path], path);
    message = edited(message, [Field.root], isMasked ? NOTHING : rule.root);
    return isMasked ? edited(message, [Field.externalKey], path) : message;
  });
  return imageOf(MOUNTS_MAGIC, [...added, ...kept.map(({ message }) => message)]);
}
