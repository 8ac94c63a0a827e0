import { expect, test } from "vitest";
import { expanded } from "./expansion.ts";

const VARIABLES = new Map(Object.entries({ V: "3.11.2", REF: "fix/a*b", EMPTY: "", DOT: "." }));

test.each(
  Object.entries({
    "a$V-${V}$UNSET$": "a3.11.2-3.11.2$",
    "${V%.*} ${V%%.*} ${V#*.} ${V##*.} ${V%x} ${V#?}": "3.11 3 11.2 2 3.11.2 .11.2",
    "${V/./-} ${V//./} ${V/1*/x} ${V//*/x} ${V%$DOT*}": "3-11.2 3112 3.x x 3.11",
    "${REF//\\//-} ${REF%\\*b} ${REF#*/}": "fix-a*b fix/a a*b",
    "${EMPTY-a}|${EMPTY:-a}|${EMPTY+a}|${EMPTY:+a}|${UNSET+a}|${EMPTY?}|${V:?}": "|a|a||||3.11.2",
    "${UNSET:-${EMPTY:-${V%%.*}}}": "3",
    [`'$V' "$V 'a'" \\$V "\\$V\\a"`]: "$V 3.11.2 'a' $V $V\\a",
  }),
)("%s is %s", (word, result) => expect(expanded(word, VARIABLES)).toBe(result));

test.each(["${V", "${}", "${V:1}", "${V:%.*}", "${V/a}", "'a", "${UNSET?}", "${EMPTY:?give it}"])(
  "%s is refused",
  (word) => expect(() => expanded(word, VARIABLES)).toThrow(word),
);
