/** Has the library parse a file, and limits how deep and how wide a document may be before it builds objects. Pure. */

import { Composer, type CST, type Document, Parser } from "yaml";
import { LONGEST_LIST } from "../../proto/contract/limits.ts";
import type { Fault, Source } from "./source.ts";

/** Deepest allowed nesting. A service needs five levels. */
const MAX_LEVELS = 32;

/** Returns undefined when the document is within the limits. */
const shapeFault = (document: CST.Document): Fault | undefined => {
  const open: { readonly token: CST.Token | null | undefined; readonly level: number }[] = [
    { token: document.value, level: 1 },
  ];
  // The list grows while the loop goes through it.
  for (const { level, token } of open) {
    if (token === null || token === undefined || !("items" in token)) continue;
    const { items, offset } = token;
    if (level > MAX_LEVELS) return { offset, message: `nested more than ${MAX_LEVELS} levels deep` };
    if (items.length > LONGEST_LIST)
      return { offset, message: `${items.length} entries are more than ${LONGEST_LIST}` };
    for (const { key, value } of items)
      open.push({ token: key, level: level + 1 }, { token: value, level: level + 1 });
  }
  return undefined;
};

/** Yields the documents one by one, and stops with a report at the first that is too deep or too wide. */
export function* documentsOf(source: Source): Generator<Document.Parsed> {
  function* bounded(tokens: Iterable<CST.Token>): Generator<CST.Token> {
    for (const token of tokens) {
      const fault = token.type === "document" ? shapeFault(token) : undefined;
      if (fault === undefined) yield token;
      else return source.report(fault.offset, fault.message);
    }
  }
  // The composer's own search for duplicate keys takes quadratic time; TreeParser finds them instead.
  const composer = new Composer({ prettyErrors: false, uniqueKeys: false });
  yield* composer.compose(bounded(new Parser(source.counter.addNewLine).parse(source.text)));
}
