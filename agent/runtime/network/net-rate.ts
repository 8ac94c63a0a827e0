/** Limits a container's network rate in both directions, with a token bucket on each end of its link. */

import { mustRun } from "../../../shared/programs/command.ts";
import type { Attachment } from "./attachment.ts";

/** @param bytesPerSecond 0 removes the limit */
export async function limitNetwork(attachment: Attachment, bytesPerSecond: number): Promise<void> {
  // The bucket holds 20 ms, and at least a jumbo frame. Packets that would wait for longer than 50 ms are dropped.
  const burst = Math.min(2 ** 28, Math.max(16_384, Math.ceil(bytesPerSecond / 50)));
  const bucket = ["tbf", "rate", `${bytesPerSecond}bps`, "burst", String(burst), "latency", "50ms"];
  const on = (link: string): string[] =>
    ["qdisc", "replace", "dev", link, "root"].concat(bytesPerSecond === 0 ? "noqueue" : bucket);
  await mustRun("tc", on(attachment.hostInterface));
  await mustRun("nsenter", [`--net=${attachment.namespacePath}`, "tc", ...on("eth0")]);
}
