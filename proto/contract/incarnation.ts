/** Reads the incarnations with which agents report. */

/** Returns the part that all boots of a machine have in common, and that copies of its disk have too. */
export const machineOf = (incarnation: string): string =>
  /^[0-9a-f]{16}/.exec(incarnation)?.[0] ?? incarnation;
