import { expect, test } from "vitest";

import { hashOfRecord } from "../../proto/contract/audit-chain.ts";
import { AuditGap, AuditRecord } from "../../proto/gen/godwit/v1/access.ts";
import { AuditExport } from "./audit-export.ts";
import { auditLine } from "./shape/audit.ts";

/** Makes the records 1 to 9. The one with the number `forged` has another caller, and all hashes fit that. */
function chainOf(forged = 0): AuditRecord[] {
  const records: AuditRecord[] = [];
  for (let number = 1; number <= 9; number += 1) {
    const who = number === forged ? "other" : "anna";
    const record = AuditRecord.create({ number, who, previousHash: records.at(-1)?.hash ?? "" });
    records.push({ ...record, hash: hashOfRecord(record) });
  }
  return records;
}

/** A digit is a record. In the cluster, "-" is one that retention has dropped, and "?" one that is lost. */
function verdictOf(file: string, cluster: string, forged = 0): string {
  const [own, copied, exported] = [chainOf(), chainOf(forged), new AuditExport()];
  for (const digit of file) {
    const fault = exported.addLine(auditLine("json", copied[Number(digit) - 1] as AuditRecord, ""));
    if (fault !== undefined) return fault;
  }
  for (let number = exported.first; number <= cluster.length; number += 1) {
    const reason = { "-": "share", "?": "lost" }[cluster.charAt(number - 1)];
    const fault = exported.compare(
      reason === undefined
        ? (own[number - 1] as AuditRecord)
        : AuditGap.create({ first: number, last: number, reason }),
    );
    if (fault !== undefined) return fault;
  }
  return exported.remainingFault() ?? exported.verdict();
}

test.each([
  ["2345", "123456789", 0, "the records 2 to 5 are complete, and are the cluster's"],
  ["12345", "-----6789", 0, "are complete"],
  ["12345", "12?456789", 0, "are complete"],
  ["12569", "12--56--9", 0, "are the cluster's, and complete but for 4 that its retention has dropped"],
  ["1269", "12--56--9", 0, "record 6 comes after record 2, but the cluster has record 5: it was left out"],
  ["1356", "12--56", 0, "the cluster has record 2: it was left out"],
  ["1256", "12?-56", 0, "which the cluster has lost"],
  ["1256", "12--56", 2, "not this cluster's"],
  ["123456", "----56", 1, "not this cluster's"],
  ["123456", "1234", 0, "not this cluster's"],
  ["1256", "----56", 0, "no longer has record 2 to compare it with; the records from 5 on are the cluster's"],
  ["123", "1---56", 0, "no longer has record 3 to compare it with"],
  ["1223", "1234", 0, "record 2 comes after record 2"],
  ["1243", "1234", 0, "record 3 comes after record 4"],
])("the export %s of the trail %s, with record %i forged: %s", (file, cluster, forged, verdict) => {
  expect(verdictOf(file, cluster, forged)).toContain(verdict);
});
