/** Reads a container's network traffic counters. */

import { readText } from "../../shared/linux/proc.ts";

const INTERFACE = "eth0";

/**
 * Returns the bytes that a process's network namespace has received and sent over its interface, or undefined
 * when the process has ended or there is no interface.
 */
export function networkBytes(pid: number): { readonly received: number; readonly sent: number } | undefined {
  const text = readText(`/proc/${pid}/net/dev`);
  // Eight columns describe received traffic, then eight describe sent traffic (proc_pid_net(5)).
  const fields = new RegExp(`^\\s*${INTERFACE}:\\s*(.*)$`, "m").exec(text)?.[1]?.split(/\s+/).map(Number);
  const [received, sent] = [fields?.[0], fields?.[8]];
  return received === undefined || sent === undefined ? undefined : { received, sent };
}
