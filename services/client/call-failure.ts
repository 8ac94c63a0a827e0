/** Interprets the failure of a gRPC call. */

/** The gRPC status codes that clients tell apart (https://grpc.io/docs/guides/status-codes/). */
export const GRPC = {
  cancelled: 1,
  invalidArgument: 3,
  deadlineExceeded: 4,
  notFound: 5,
  permissionDenied: 7,
  resourceExhausted: 8,
  failedPrecondition: 9,
  unimplemented: 12,
  unavailable: 14,
  dataLoss: 15,
  unauthenticated: 16,
} as const;

/**
 * The part of grpc-js's ServiceError that is used here, declared so that this file does not load the library.
 */
export interface CallFailure {
  readonly code: number;
  details: string;
  readonly metadata?: { get(key: string): unknown[] };
}

export function isCallFailure(value: unknown): value is CallFailure {
  return (
    value instanceof Error &&
    "code" in value &&
    typeof value.code === "number" &&
    "details" in value &&
    typeof value.details === "string"
  );
}

/** Returns true when the API itself reported the failure, false when the call did not reach it. */
export const fromApi = (failure: CallFailure): boolean =>
  (failure.metadata?.get("godwit-code").length ?? 0) > 0;

/**
 * Returns the leader's addresses, or an empty list if they are unknown, when a standby scheduler refused the
 * call without starting it. Undefined means that the failure is another one.
 */
export function leaderElsewhere(value: unknown): readonly string[] | undefined {
  if (!isCallFailure(value) || (value.metadata?.get("godwit-standby").length ?? 0) === 0) return undefined;
  const [where] = value.metadata?.get("godwit-leader") ?? [];
  return typeof where === "string" ? where.split(",") : [];
}

/** Returns true when the API could not be reached or went away; the same call may succeed in a moment. */
export const isUnreachable = (value: unknown): boolean =>
  isCallFailure(value) && value.code === GRPC.unavailable;
