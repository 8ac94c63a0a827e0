/** A byte string has one character for each byte (latin1). It holds names and attributes, which need not be UTF-8. */

export const toByteString = (text: string): string => Buffer.from(text).toString("latin1");
export const fromByteString = (bytes: string): string => Buffer.from(bytes, "latin1").toString();

/** Quotes a name of any length for a message. */
export const quotedName = (bytes: string): string =>
  JSON.stringify(fromByteString(bytes.slice(0, 200)) + (bytes.length > 200 ? "…" : ""));
