/** Determines which limits apply to a container, and where each comes from. Pure. */

import type { DefaultLimits, Resources } from "../gen/godwit/v1/spec.ts";

/** Amount of a container's output that a host keeps unless a limit is set. */
export const USUAL_LOG_BYTES = 16 * 1024 ** 2;

export interface LimitInForce {
  /** 0 means that there is no limit. */
  readonly value: number;
  /**
   * The container's own specification or the cluster's default. Undefined means that neither sets the limit.
   */
  readonly from: "container" | "cluster" | undefined;
}
export interface LimitsInForce {
  readonly memoryBytes: LimitInForce;
  /**
   * Memory limit as a percentage of the first node's memory, while that node is not chosen yet. 0 means that
   * `memoryBytes` applies.
   */
  readonly memoryPercent: number;
  readonly pids: LimitInForce;
  /** Open files of each process. 0 means as many as the host's agent may have. */
  readonly openFiles: LimitInForce;
  readonly logBytes: LimitInForce;
}

/** Returns which limits a specification sets. A limit that it explicitly removes counts as set. */
export const saidLimits = (own: Partial<Resources> = {}): Record<keyof DefaultLimits, boolean> => {
  const memory = (own.memoryBytes ?? 0) > 0 || own.memoryUnlimited === true;
  return {
    memoryBytes: memory,
    memoryPercent: memory,
    pids: (own.pids ?? 0) > 0 || own.pidsUnlimited === true,
    openFiles: own.openFiles !== undefined,
    logBytes: own.logBytes !== undefined,
  };
};

/**
 * Combines a container's own limits with the defaults.
 * @param own Limits in the container's specification.
 * @param defaults The cluster's defaults when the container was created.
 */
export const limitsInForce = (
  own: Partial<Resources> = {},
  defaults: Partial<DefaultLimits> = {},
): LimitsInForce => {
  const said = saidLimits(own);
  const limit = (key: "memoryBytes" | "pids" | "openFiles" | "logBytes"): LimitInForce => {
    if (said[key]) return { value: own[key] ?? 0, from: "container" };
    const value = defaults[key] ?? 0;
    return { value, from: value > 0 ? "cluster" : undefined };
  };
  const memoryBytes = limit("memoryBytes");
  const memoryPercent = said.memoryBytes || memoryBytes.value > 0 ? 0 : (defaults.memoryPercent ?? 0);
  const logBytes = limit("logBytes");
  return {
    memoryBytes: memoryPercent > 0 ? { value: 0, from: "cluster" } : memoryBytes,
    memoryPercent,
    pids: limit("pids"),
    openFiles: limit("openFiles"),
    logBytes: logBytes.value > 0 ? logBytes : { value: USUAL_LOG_BYTES, from: undefined },
  };
};
