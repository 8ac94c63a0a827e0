/** Returns undefined if synchronous work fails for any reason. Use it only where all failures mean the same. */
export function orUndefined<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}
