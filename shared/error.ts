export const ERROR_CODES = [
  "invalid", // the request itself is wrong
  "not-found",
  "exists",
  "refused", // a safety rule, a budget or a precondition forbids it
  "unauthenticated", // the API does not know who is calling
  "denied", // the caller lacks a right
  "exhausted", // there is no capacity left
  "unavailable", // a component cannot be reached right now
  "deadline",
  "cancelled",
  "corrupt", // data failed a check
  "internal",
] as const;
export type ErrorCode = (typeof ERROR_CODES)[number];

export const isErrorCode = (text: string): text is ErrorCode =>
  (ERROR_CODES as readonly string[]).includes(text);

/**
 * The error class that all parts of Godwit share. `code` is stable and meant for programs; `message` says on
 * one line what happened and what to do.
 */
export class GodwitError extends Error {
  override readonly name = "GodwitError";
  readonly code: ErrorCode;
  readonly retryable: boolean;
  /** API addresses of the leading scheduler, where the same call may succeed. */
  readonly elsewhere: readonly string[] | undefined;

  constructor(
    code: ErrorCode,
    message: string,
    options: { cause?: unknown; retryable?: boolean; elsewhere?: readonly string[] } = {},
  ) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.code = code;
    this.elsewhere = options.elsewhere;
    this.retryable = options.retryable ?? code === "unavailable";
  }

  static from(value: unknown, code: ErrorCode = "internal"): GodwitError {
    if (value instanceof GodwitError) return value;
    // A `using` whose disposal fails after another error hides both reasons behind a fixed message.
    if (value instanceof Error && "suppressed" in value && "error" in value)
      return joinErrors([value.suppressed, value.error], code);
    if (value instanceof Error) {
      if (value.name === "AbortError") return new GodwitError("cancelled", value.message, { cause: value });
      return new GodwitError(code, value.message, { cause: value });
    }
    return new GodwitError(code, String(value));
  }
}

/** Returns an error with the code of the first one, and the messages of all. */
export function joinErrors(errors: readonly unknown[], usualCode?: ErrorCode): GodwitError {
  const { code, retryable } = GodwitError.from(errors[0], usualCode);
  return new GodwitError(code, [...new Set(errors.map(messageOf))].join("; "), {
    cause: errors[0],
    retryable,
  });
}

/** Returns the message of anything that was thrown. */
export const messageOf = (error: unknown): string => GodwitError.from(error).message;

/** Returns the error for a user's text that does not have the `wanted` form. */
export const malformed = (what: string, text: string, wanted: string): GodwitError =>
  new GodwitError("invalid", `invalid ${what} ${JSON.stringify(text)}; use ${wanted}`);
