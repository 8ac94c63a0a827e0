import fc from "fast-check";
import { expect, test } from "vitest";

import { AuditRecord } from "../../../proto/gen/godwit/v1/access.ts";
import { auditLine, recordOfLine } from "./audit.ts";

const HOSTILE = '=HYPERLINK("x")\u001b]0;title\u0007\r\n<13>1 forged\u009b2J\u202e';
const record = AuditRecord.create({
  number: 7,
  who: "@SUM(1)",
  about: HOSTILE,
  error: "\t+1",
  result: "denied",
});

test.each(["table", "json", "csv", "syslog"] as const)(
  "a record is one line without control characters as %s",
  (format) => {
    expect(auditLine(format, record, "host")).not.toMatch(/\p{C}/u);
  },
);

test("no cell of the CSV is a formula", () => {
  const line = auditLine("csv", record, "host");
  expect(line).toContain(`,"'@SUM(1)","","","'=HYPERLINK(""x"") `);
  expect(line).toContain(`"' +1"`);
});

test("JSON keeps the text exactly, and syslog has the header of RFC 5424", () => {
  expect(recordOfLine(auditLine("json", record, "host"))).toEqual(record);
  expect(auditLine("syslog", record, "host")).toMatch(
    /^<108>1 1970-01-01T00:00:00.000Z host godwit - audit - \{"number":7,/,
  );
});

test("times are those of toISOString", () => {
  const times = fc.record({ atMs: fc.integer({ min: 0, max: 4e12 }), lastedMs: fc.nat(7_200_000) });
  fc.assert(
    fc.property(times, ({ atMs, lastedMs }) => {
      const endedAtMs = atMs + lastedMs;
      expect(JSON.parse(auditLine("json", { ...record, atMs, endedAtMs }, ""))).toMatchObject({
        at: new Date(atMs).toISOString(),
        endedAt: new Date(endedAtMs).toISOString(),
      });
    }),
  );
});
