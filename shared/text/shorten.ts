/** Limits the length of texts in messages. Pure. */

/**
 * Longest text in a report, in characters. A report contains the texts of all containers of a host, and must
 * fit into one NATS message.
 */
export const LONGEST_WORDS = 1_024;

/**
 * Shortens a text for a message, where it only has to be recognized: names chosen by others may have any
 * length.
 */
export const shorten = (text: string, mostCharacters: number): string =>
  text.length <= mostCharacters ? text : `${text.slice(0, mostCharacters - 1)}…`;

/** Formats a list that may be long: "a, b, c and 4 more". */
export const someOf = (names: readonly string[], most = 3): string =>
  names.length <= most
    ? names.join(", ")
    : `${names.slice(0, most).join(", ")} and ${names.length - most} more`;

/** Joins words for a sentence: "move, stop or never". */
export const listOf = (words: readonly string[], last: "or" | "and" = "or"): string =>
  words.join(", ").replace(/, ([^,]*)$/, ` ${last} $1`);
