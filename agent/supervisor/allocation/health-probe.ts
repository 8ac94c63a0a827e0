/** Checks a container's health by TCP or HTTP, from inside its network namespace. */

import { closeSync } from "node:fs";
import { Socket } from "node:net";

import { GodwitError } from "../../../shared/error.ts";
import type { HttpProbe } from "../../../proto/gen/godwit/v1/spec.ts";
import { connectLoopback } from "../../native/loopback-connection.ts";
import { http } from "../../../shared/net/http.ts";

/** Result of one check. */
export interface Finding {
  readonly succeeded: boolean;
  /** Explanation for people, at most OUTPUT_BYTES long. */
  readonly output: string;
}

export const OUTPUT_BYTES = 400;
/** At most this much of a response body is read while waiting for its end; the rest is ignored. */
const BODY_BYTES = 64 * 1024;
/**
 * Limit for the whole response, including headers and interim (1xx) responses. A server can send those endlessly, and
 * reading them costs far more than writing them.
 */
const ANSWER_BYTES = 2 * BODY_BYTES;

export const bounded = (text: string): string => {
  const plain = text.trim();
  return plain.length > OUTPUT_BYTES ? `…${plain.slice(1 - OUTPUT_BYTES)}` : plain;
};

/** @throws only the signal's reason; every other error becomes a finding */
export async function probeTcp(networkPath: string, port: number, signal: AbortSignal): Promise<Finding> {
  try {
    closeSync(await connectLoopback(networkPath, port, signal));
    return { succeeded: true, output: `port ${port} accepts connections` };
  } catch (error) {
    signal.throwIfAborted();
    return { succeeded: false, output: bounded(GodwitError.from(error).message) };
  }
}

export async function probeHttp(
  networkPath: string,
  { path, port }: HttpProbe,
  signal: AbortSignal,
): Promise<Finding> {
  try {
    const socket = new Socket({ fd: await connectLoopback(networkPath, port, signal) });
    try {
      const { body, status } = await get(socket, path, port, signal);
      const succeeded = status >= 200 && status < 400;
      return {
        succeeded,
        output: bounded(`${path} answers ${status}${succeeded || body === "" ? "" : `: ${body}`}`),
      };
    } finally {
      socket.destroy();
    }
  } catch (error) {
    signal.throwIfAborted();
    return { succeeded: false, output: bounded(GodwitError.from(error).message) };
  }
}

function get(
  socket: Socket,
  path: string,
  port: number,
  signal: AbortSignal,
): Promise<{ status: number; body: string }> {
  const { promise, reject, resolve } = Promise.withResolvers<{ status: number; body: string }>();
  const call = http.request({
    createConnection: () => socket,
    host: "127.0.0.1",
    port,
    path,
    method: "GET",
    signal,
    headers: { connection: "close", "user-agent": "godwit-health-check" },
    maxHeaderSize: 16 * 1024,
  });
  let done = (): void =>
    reject(new GodwitError("unavailable", `${path} sent ${ANSWER_BYTES / 1024} KiB without a response`));
  call.on("error", reject);
  call.on("socket", () => {
    let taken = 0;
    socket.on("data", (piece) => {
      taken += piece.length;
      if (taken < ANSWER_BYTES) return;
      done();
      socket.destroy();
    });
  });
  call.on("response", (response) => {
    const status = response.statusCode ?? 0;
    let body = "";
    done = (): void => resolve({ status, body: body.slice(0, OUTPUT_BYTES) });
    response.setEncoding("utf8");
    response.on("data", (text: string) => {
      body += text;
      if (body.length < BODY_BYTES) return;
      done();
      socket.destroy();
    });
    response.on("end", done);
    response.on("error", reject);
  });
  call.end();
  return promise;
}
