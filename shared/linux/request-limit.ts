/** Limits the size of a loop device's requests. The kernel keeps the limit when the device gets another file. */

import { readFileSync, writeFileSync } from "node:fs";
import { basename } from "node:path";

const PAGE_KIB = "4";

const queueOf = (device: string): string => `/sys/block/${basename(device)}/queue`;

export const limitRequestsToPage = (device: string): void =>
  writeFileSync(`${queueOf(device)}/max_sectors_kb`, PAGE_KIB);

/** Takes back what `limitRequestsToPage` has done for an earlier file. It leaves other limits alone. */
export function liftRequestLimit(device: string): void {
  const limit = `${queueOf(device)}/max_sectors_kb`;
  if (readFileSync(limit, "utf8").trim() === PAGE_KIB)
    writeFileSync(limit, readFileSync(`${queueOf(device)}/max_hw_sectors_kb`));
}
