/** Bounds the wait for a promise. */

/** Resolves with undefined when the time is up. The work behind the promise continues. */
export async function withDeadline<T>(promise: Promise<T>, ms: number): Promise<T | undefined> {
  const late = Promise.withResolvers<undefined>();
  const timer = setTimeout(() => late.resolve(undefined), ms);
  return await Promise.race([promise, late.promise]).finally(() => clearTimeout(timer));
}
