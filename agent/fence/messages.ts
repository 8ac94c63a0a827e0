/** Messages between the agent's main thread and the thread that keeps the host's lease. They are plain data. */

import type { KeyObject } from "node:crypto";

import type { LeaseKnown } from "../../proto/gen/godwit/v1/agent.ts";
import type { NatsOptions } from "../nats/connection.ts";
import type { Grant } from "./lease.ts";
import type { LeasePeer } from "./line.ts";

/** Tick ("turn") interval of both threads. Each watches the other's tick counter to see that it is alive. */
export const TURN_MS = 100;
/** The threads exchange times by bootTimeNs in milliseconds. */
export const NS_PER_MS = 1_000_000;

export interface ThreadOptions {
  readonly nats: NatsOptions;
  readonly incarnation: string;
  readonly stateDir: string;
  readonly address: string;
  readonly port: number;
  readonly privateKey: KeyObject;
  readonly publicKey: Uint8Array;
  /** Path of the program built from agent/c/fence/fence.c; undefined if this host has none. */
  readonly fenceProgram: string | undefined;
  /** Memory that both threads share; see Shared. */
  readonly shared: SharedArrayBuffer;
}

/** Indexes into the memory that both threads share. Each thread counts its ticks there, as a heartbeat for the other. */
export const Shared = { closed: 0, mainTurns: 1, leaseTurns: 2 } as const;
export const SHARED_BYTES = 3 * Int32Array.BYTES_PER_ELEMENT;

export type ToLeaseThread =
  | { readonly kind: "granted"; readonly id: number; readonly sentMs: number; readonly grant: Grant }
  | { readonly kind: "lift"; readonly id: number }
  | { readonly kind: "meet"; readonly peers: readonly LeasePeer[] };

/** Describes a closed fence, which has frozen the containers of this host. */
export interface Closed {
  /** When the containers were frozen, by bootTimeNs, in milliseconds. */
  readonly sinceMs: number;
  readonly why: string;
}

/** State of the host's lease and fence. */
export interface LeaseState {
  readonly armedMs: number | undefined;
  readonly fault: string;
  readonly known: LeaseKnown;
  /** Whether the UDP socket is bound, so that other hosts can ask this one to vouch. */
  readonly isOpen: boolean;
  /** Undefined means that the containers of this host may run. */
  readonly closed: Closed | undefined;
}

export type FromLeaseThread =
  | { readonly kind: "state"; readonly state: LeaseState }
  | { readonly kind: "done"; readonly id: number; readonly value: boolean }
  | {
      readonly kind: "said";
      readonly level: "info" | "warn" | "error";
      readonly fields: Readonly<Record<string, string | number>>;
      readonly text: string;
    };
