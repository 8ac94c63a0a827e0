/** Turns a failure into one line on standard error and an exit code that scripts can rely on. */

import { GodwitError } from "../../shared/error.ts";
import { withExpiryExplained } from "../../shared/net/expiry-words.ts";
import { type CallFailure, fromApi, GRPC, isCallFailure } from "../client/call-failure.ts";

export const EXIT = {
  done: 0,
  failed: 1,
  usage: 2,
  refused: 3,
  changes: 4,
  unwell: 5,
  interrupted: 130,
} as const;

/** Ends the command with `exitCode`. An empty message means that everything was printed already. */
export class ExitWith extends Error {
  override readonly name = "ExitWith";
  readonly exitCode: number;

  constructor(exitCode: number, message = "") {
    super(message);
    this.exitCode = exitCode;
  }
}

export function ending(value: unknown, address: string | undefined): { exitCode: number; line: string } {
  if (value instanceof ExitWith) return { exitCode: value.exitCode, line: value.message };
  if (isCallFailure(value)) return callEnding(value, address);
  if (value instanceof GodwitError)
    return { exitCode: value.code === "invalid" ? EXIT.usage : EXIT.failed, line: value.message };
  if (value instanceof Error) return { exitCode: EXIT.failed, line: value.message };
  return { exitCode: EXIT.failed, line: String(value) };
}

function callEnding(failure: CallFailure, address: string | undefined): { exitCode: number; line: string } {
  const { code, details } = failure;
  if (code === GRPC.failedPrecondition || code === GRPC.resourceExhausted)
    return { exitCode: EXIT.refused, line: details };
  if (code === GRPC.unavailable && !fromApi(failure)) {
    const reason = details
      .replace(/^No connection established\. Last error: (Error: )?/, "")
      .replace(/[.\s]*(Resolution note:\s*)?$/, "");
    const what = `cannot reach the API at ${address?.replaceAll(",", " or ") ?? "its address"}`;
    const explained = withExpiryExplained(reason);
    if (explained !== reason) return { exitCode: EXIT.failed, line: `${what}: ${explained}` };
    const line = `${what} (${reason}); is the cluster up? 'godwit dev up' starts one on this machine, 'godwit dev start' restarts its dead parts, --api names another`;
    return { exitCode: EXIT.failed, line };
  }
  if (code === GRPC.unimplemented && !fromApi(failure)) {
    return {
      exitCode: EXIT.failed,
      line: `the API at ${address ?? "its address"} does not support this command; it is probably an older version`,
    };
  }
  return {
    exitCode: EXIT.failed,
    line: details === "" ? `the call failed with gRPC status ${code}` : details,
  };
}
