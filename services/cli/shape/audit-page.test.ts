import fc from "fast-check";
import { expect, test } from "vitest";

import { AuditPage, type AuditRecord } from "../../../proto/gen/godwit/v1/access.ts";
import { printedPage } from "./audit-page.ts";
import { auditLine } from "./audit.ts";

const text = fc.oneof(
  { weight: 20, arbitrary: fc.stringMatching(/^[a-z =]{0,30}$/) },
  fc.string(),
  fc.string({ unit: "binary" }),
  fc.constantFrom("\u001b[2J", "\u007f", "a\nb", "\u202e"),
);
const time = fc.integer({ min: 0, max: 4e12 });
const record = fc.record<AuditRecord>({
  ...{ number: fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER }), atMs: time, endedAtMs: time },
  ...{ id: text, who: text, from: text, call: text, about: text, result: text, error: text },
  ...{ previousHash: text, hash: text },
});
const encode = (page: Partial<AuditPage>): Buffer =>
  Buffer.from(AuditPage.encode({ records: [], gaps: [], ...page }).finish());

test.each(["table", "json"] as const)("a page as %s has the lines of its records", (format) => {
  fc.assert(
    fc.property(fc.array(record, { minLength: 1 }), (records) => {
      const page = encode({ records });
      const lines = AuditPage.decode(page).records.map((one) => `${auditLine(format, one, "")}\n`);
      const printed = printedPage(format, page);
      expect(printed?.text.toString()).toBe(lines.join(""));
      expect(printed?.lastNumber).toBe(records.at(-1)?.number);
    }),
  );
});

test("a page with a gap, an end or an open call, or one that is cut short, is left to the caller", () => {
  fc.assert(
    fc.property(record, (one) => {
      const gaps = [{ first: 1, last: 2, reason: "age", names: [], untilMs: 0 }];
      const pages = [
        encode({ records: [one], gaps }),
        encode({ records: [one], endsAt: 7 }),
        encode({ records: [one, { ...one, number: 0 }] }),
        encode({ records: [one] }).subarray(0, -1),
      ];
      for (const page of pages) expect(printedPage("table", page)).toBeUndefined();
    }),
  );
});
