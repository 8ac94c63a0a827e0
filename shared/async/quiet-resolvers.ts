/** Makes a promise whose rejection does not count as unhandled if nobody awaits it. */
export function quietResolvers(): PromiseWithResolvers<void> {
  const made = Promise.withResolvers<void>();
  made.promise.catch(() => undefined);
  return made;
}
