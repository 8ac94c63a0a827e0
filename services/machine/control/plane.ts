/** Describes the control plane, and decides which machines it may consist of. Pure. */

import { GodwitError } from "../../../shared/error.ts";

export interface Member {
  readonly name: string;
  readonly address: string;
  /** The key hash by which other machines authenticate this one; see `keyHashOf`. */
  readonly keyHash: string;
}

export interface Secrets {
  /** The password with which the APIs log in to nats-server. */
  readonly password: string;
  /** Seed of the key with which the APIs sign hosts' logins for nats-server. */
  readonly issuerSeed: string;
  /** Only nats-servers with the same route password connect to each other. */
  readonly routePassword: string;
}

/** All control machines have the same copy of this. */
export interface ControlPlane {
  /** Rises with every change, so that a machine that was off can tell that it is behind. */
  readonly serial: number;
  /** Names the nats-servers' cluster and their stores. Each new set of machines gets a new generation. */
  readonly generation: string;
  readonly machines: readonly Member[];
  /** Further names and addresses at which operators reach the API. */
  readonly apiNames: readonly string[];
  /** Further settings for api.json. */
  readonly api: object;
  readonly secrets: Secrets;
}

/** A change of the control machines that is under way. */
export interface Change {
  /** Name of the machine that carries it out. */
  readonly driver: string;
  /** The former machines, with a new route password. If the change fails, the control plane rolls back to this. */
  readonly held: ControlPlane;
  readonly wanted: ControlPlane;
  /** Whether the wanted machines have all data: the point of no return. Only the driver knows this. */
  readonly isCopied: boolean;
}

export const namesOf = (machines: readonly Pick<Member, "name">[]): string =>
  machines.map(({ name }) => name).join(", ");

export const has = (machines: readonly Member[], name: string): boolean =>
  machines.some((one) => one.name === name);

/** Compares keys, because a reinstalled machine may have its former name, but never its former key. */
export const includes = (machines: readonly Member[], { keyHash }: Member): boolean =>
  machines.some((one) => one.keyHash === keyHash);

/** Returns the machines of both lists, each once. */
export const together = (some: readonly Member[], more: readonly Member[]): Member[] => [
  ...some,
  ...more.filter((one) => !includes(some, one)),
];

export interface Wish {
  readonly add: readonly string[];
  readonly remove: readonly string[];
}

/** @throws GodwitError unless the wish leads to a control plane that works */
export function wantedMachines(
  present: readonly Member[],
  nodes: readonly Member[],
  { add, remove }: Wish,
  driver: string,
): Member[] {
  for (const name of add) {
    if (has(present, name) && !remove.includes(name))
      throw new GodwitError("exists", `${name} is a control machine already`);
    if (!has(nodes, name))
      throw new GodwitError("not-found", `no node ${name} has joined with 'godwit join'`);
  }
  for (const name of remove)
    if (!has(present, name)) throw new GodwitError("not-found", `${name} is not a control machine`);
  if (remove.includes(driver))
    throw new GodwitError("refused", `run this on a control machine that stays, not on ${driver}`);
  const wanted = [
    ...present.filter(({ name }) => !remove.includes(name)),
    ...nodes.filter(({ name }) => add.includes(name)),
  ];
  if (![1, 3, 5].includes(wanted.length))
    throw new GodwitError(
      "invalid",
      `that would make ${wanted.length} control machines, and there must be 1, 3 or 5: name two at once, or use 'godwit control-plane replace'`,
    );
  return wanted;
}
