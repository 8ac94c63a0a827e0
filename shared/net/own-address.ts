/** Finds the address and the interface at which other hosts reach this machine. */

import { networkInterfaces } from "node:os";

import { runCommand } from "../programs/command.ts";

/** Only looks the route up, and sends nothing. */
export async function addressToOutside(): Promise<string> {
  const { stdout } = await runCommand("ip", ["-4", "route", "get", "192.0.2.1"]);
  return / src (\S+)/.exec(stdout)?.[1] ?? "";
}

export const interfaceWith = (address: string): string | undefined =>
  Object.entries(networkInterfaces()).find(([, all]) => all?.some((one) => one.address === address))?.[0];
