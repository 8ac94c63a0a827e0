/** The interface of placement filters. */

import type { ErrorCode } from "../../../shared/error.ts";
import type { Demand, Spot } from "./demand.ts";

/** A reason why a node does not take a container. */
export interface Obstacle {
  readonly code: ErrorCode;
  /** A complete sentence with the node's name and, where possible, what an operator can do. */
  readonly message: string;
  /**
   * The same reason without the node's name, for a summary of many nodes: equal texts are counted together,
   * as in "1 of 3 <one>" or "2 of 3 <many>".
   */
  readonly one: string;
  readonly many: string;
  /** How much is free of the resource that is short. */
  readonly free?: { readonly amount: number; readonly text: string };
  /** True when the full message is more helpful than a count. */
  readonly particular?: boolean;
}

/** A rule about which nodes take a container. */
export interface Filter {
  readonly kind: string;
  /** Whether the rule can exclude any node for this demand. */
  readonly concerns: (demand: Demand) => boolean;
  /** Whether the rule excludes the node. This is called for every node, so it should not allocate memory. */
  readonly blocks: (demand: Demand, spot: Spot) => boolean;
  /**
   * Returns the reasons in full; empty when the node is not excluded. This is called only when somebody wants
   * to know.
   */
  readonly obstacles: (demand: Demand, spot: Spot) => readonly Obstacle[];
}
