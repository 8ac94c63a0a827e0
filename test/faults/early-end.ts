/**
 * A move can be called off for a reason that has nothing to do with its row. On a busy machine a host may count as
 * lost, and an agent that the previous row killed may not have reported yet. Such a row is tried again.
 */

export class EarlyEnd extends Error {}

export const isEarlyEnd = (reason: string): boolean =>
  /^node \w+ was lost \(no report|agent restarted during the move$/.test(reason);
