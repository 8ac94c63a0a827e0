/**
 * Gives the replaced parts of an agent access to the simulated hosts. A thread runs one simulation at a time.
 */

import type { Bus } from "./bus.ts";
import type { Conditions } from "./conditions.ts";
import type { HostNetwork } from "./host-network.ts";
import type { Kernel } from "./kernel.ts";
import type { Machine } from "./machine.ts";
import type { PageSessions } from "./page-sessions.ts";
import type { Random } from "./random.ts";
import type { StreamEnd } from "./replaced/stream.ts";
import type { DataReferee } from "./storage/data-referee.ts";
import type { StreamHub } from "./stream-hub.ts";
import type { World } from "./world.ts";

export interface Context {
  readonly world: World;
  readonly conditions: Conditions;
  readonly bus: Bus;
  readonly hosts: HostNetwork;
  readonly kernel: Kernel;
  readonly hub: StreamHub;
  readonly sessions: PageSessions;
  /** The open ends of the streams that carry volumes. */
  readonly streams: Map<string, StreamEnd>;
  /** Undefined in seeds without storage. */
  readonly data: DataReferee | undefined;
  /** Random numbers for what happens on hosts. */
  readonly random: Random;
  readonly leaseMs: number;
  /** Counts an event that the tests expect to happen. */
  readonly count: (what: string) => void;
}

let current: Context | undefined;

export const enter = (context: Context): void => {
  current = context;
};
export const context = (): Context => {
  if (current === undefined) throw new Error("no simulation is running in this thread");
  return current;
};

export const dataReferee = (): DataReferee => {
  const { data } = context();
  if (data === undefined) throw new Error("this seed has no storage");
  return data;
};

export const machineOf = (host: { readonly config: { readonly node: string } }): Machine => {
  const machine = context().kernel.machines.get(host.config.node);
  if (machine === undefined) throw new Error(`there is no machine ${host.config.node}`);
  return machine;
};

/** Returns true if the machine's agent can be reached over NATS. */
export const isReachable = (machine: Machine): boolean => {
  const { agent } = machine;
  if (agent === undefined || !agent.alive || agent.paused !== undefined) return false;
  return context().bus.of(agent)?.link.cut === false;
};
