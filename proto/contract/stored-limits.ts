/** The limits of a project's images and volumes. Pure. */

const STORED = ["images", "imageBytes", "volumes", "volumeBytes"] as const;

export type Stored = { [K in (typeof STORED)[number]]?: number | undefined };

/** Picks these limits and leaves out those that are 0, so that a project without them is stored as before. */
export const storedOf = (given: Stored): Stored =>
  Object.fromEntries(STORED.flatMap((name) => (given[name] ? [[name, given[name]]] : [])));
