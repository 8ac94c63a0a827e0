/**
 * Hash-chains audit records, so that an export shows whether records were changed or left out. The state machine
 * computes the hashes, and may not use Node's own SHA-256. Pure.
 */

import { sha256 } from "@noble/hashes/sha2.js";
import { bytesToHex, utf8ToBytes } from "@noble/hashes/utils.js";

import type { AuditRecord } from "../gen/godwit/v1/access.ts";

/** Returns the SHA-256 of a JSON array of these fields, in hexadecimal. Exports depend on their order. */
export function hashOfRecord(record: Omit<AuditRecord, "hash">): string {
  const { about, atMs, call, endedAtMs, error, from, id, number, previousHash, result, who } = record;
  const fields = [previousHash, number, id, atMs, endedAtMs, who, from, call, about, result, error];
  return bytesToHex(sha256(utf8ToBytes(JSON.stringify(fields))));
}

/** Says what is wrong with a record; undefined means that it is intact, and follows `before` if that is given. */
export function chainFault(record: AuditRecord, before: AuditRecord | undefined): string | undefined {
  if (hashOfRecord(record) !== record.hash) return `record ${record.number} was changed`;
  if (before === undefined) return undefined;
  if (record.number !== before.number + 1)
    return `record ${record.number} comes after record ${before.number}`;
  return record.previousHash === before.hash
    ? undefined
    : `record ${record.number} does not continue record ${before.number}`;
}
