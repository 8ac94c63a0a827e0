/** Where set-up puts what it builds. */

export const PREFIX = process.env["GODWIT_PREFIX"] ?? "/opt/godwit";

/** @param name that of a recipe in deploy/images */
export const imagePath = (name: string): string => `${PREFIX}/images/${name}.tar`;
