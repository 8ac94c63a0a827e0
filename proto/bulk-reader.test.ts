import fc from "fast-check";
import { expect, test } from "vitest";

import { BulkReader } from "./bulk-reader.ts";
import { AuditPage, AuditRecord } from "./gen/godwit/v1/access.ts";

const text = fc.oneof(fc.string(), fc.string({ unit: "binary" }));
const record = fc.record({ number: fc.maxSafeNat(), atMs: fc.maxSafeInteger(), who: text, about: text });

function outcomeOf(input: Buffer | BulkReader): unknown {
  try {
    return AuditPage.decode(input);
  } catch {
    return "malformed";
  }
}

test("it reads what the library's reader does, also from a message that is cut short", () => {
  fc.assert(
    fc.property(fc.array(record), fc.nat(8), (records, cut) => {
      const page = { records: records.map((one) => AuditRecord.create(one)), gaps: [] };
      const whole = Buffer.from(AuditPage.encode(page).finish());
      const bytes = whole.subarray(0, Math.max(0, whole.length - cut));
      expect(outcomeOf(new BulkReader(bytes))).toEqual(outcomeOf(bytes));
    }),
  );
});
