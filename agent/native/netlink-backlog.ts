/** Finds netlink messages that a container's programs have not read yet. */

import { readText } from "../../shared/linux/proc.ts";

/**
 * Tells whether any netlink socket in the process's network namespace has unread messages. The kernel's table
 * has one line for each socket, with the number of waiting bytes in the fifth column.
 */
export function hasUnreadNetlink(pid: number): boolean {
  const table = readText(`/proc/${pid}/net/netlink`);
  return /^\S+ +\d+ +\S+ +\S+ +[1-9]/m.test(table);
}
