/** Turns GodwitErrors into gRPC statuses. Nothing else does. */

import { Metadata, status } from "@grpc/grpc-js";
import { GodwitError, type ErrorCode } from "../../shared/error.ts";

const STATUS_OF: { readonly [C in ErrorCode]: status } = {
  invalid: status.INVALID_ARGUMENT,
  "not-found": status.NOT_FOUND,
  exists: status.ALREADY_EXISTS,
  refused: status.FAILED_PRECONDITION,
  unauthenticated: status.UNAUTHENTICATED,
  denied: status.PERMISSION_DENIED,
  exhausted: status.RESOURCE_EXHAUSTED,
  unavailable: status.UNAVAILABLE,
  deadline: status.DEADLINE_EXCEEDED,
  cancelled: status.CANCELLED,
  corrupt: status.DATA_LOSS,
  internal: status.INTERNAL,
};

/**
 * Longest message. A status's details travel in an HTTP/2 trailer, and gRPC peers limit all of
 * these together to 8 KiB.
 */
const DETAILS_LIMIT = 2048;
/** Longest message in percent-encoding, in which a character that is not ASCII takes up to nine letters. */
const ENCODED_LIMIT = 6 * 1024;

interface StatusError {
  readonly code: status;
  readonly details: string;
  readonly metadata: Metadata;
}

export function statusOf(error: GodwitError): StatusError {
  const metadata = new Metadata();
  metadata.set("godwit-code", error.code);
  if (error.retryable) metadata.set("godwit-retryable", "true");
  if (error.elsewhere !== undefined) {
    metadata.set("godwit-standby", "true");
    if (error.elsewhere.length > 0) metadata.set("godwit-leader", error.elsewhere.join(","));
  }
  return { code: STATUS_OF[error.code], details: oneLine(error.message), metadata };
}

/**
 * Shortens an error's message and puts it on one line, because messages of libraries may have several. Half a
 * character that is left at the cut is replaced, because gRPC could not encode the status with it.
 */
export function oneLine(message: string): string {
  const line = message
    .replace(/\s*[\r\n]+\s*/g, " ")
    .trim()
    .toWellFormed();
  let length = line.length > DETAILS_LIMIT ? DETAILS_LIMIT - 1 : line.length;
  const cut = (): string => (length === line.length ? line : `${line.slice(0, length).toWellFormed()}…`);
  while (encodeURI(cut()).length > ENCODED_LIMIT) length = Math.floor(length * 0.9);
  return cut();
}
