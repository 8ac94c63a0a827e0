/** Indexes the owner of each address in each network. It is derived from the state. */

import { numberOf } from "../../shared/net/ipv4.ts";
import type { Addresses } from "../../proto/gen/godwit/v1/network.ts";

/** The id of the container with each address, by the name of the network and the address as a number. */
export type AddressIndex = Map<string, Map<number, string>>;

/** Stands for the entry address where the id of a container is expected. */
export const ENTRY_USER = "entry";

export const indexAddresses = (
  index: AddressIndex,
  user: string,
  { lan, links = [] }: Partial<Addresses>,
  sign: 1 | -1,
): void => {
  for (const { address, network } of lan === undefined ? links : [...links, lan]) {
    const taken = index.get(network) ?? new Map<number, string>();
    if (sign === 1) taken.set(numberOf(address), user);
    else taken.delete(numberOf(address));
    if (taken.size === 0) index.delete(network);
    else index.set(network, taken);
  }
};
