/** Asks a cluster how to log in. The question carries no secret, so it can be put before the cluster is trusted. */

import { credentials, Metadata } from "@grpc/grpc-js";

import { GodwitError } from "../../shared/error.ts";
import { LoginClient, type LoginDescription } from "../../proto/gen/godwit/v1/login.ts";
import type { ApiAddress } from "./address.ts";
import { GRPC, isCallFailure, isUnreachable } from "./call-failure.ts";
import { channelCredentials, channelOptions } from "./channel.ts";

const PATIENCE_MS = 10_000;

/**
 * Returns the answer of the first scheduler that can be reached.
 * @param isVerified false accepts any server's certificate
 */
export async function describeLogin(
  addresses: readonly ApiAddress[],
  { isVerified = true } = {},
): Promise<LoginDescription> {
  let failure: unknown;
  for (const address of addresses) {
    const transport = isVerified
      ? channelCredentials(address)
      : credentials.createSsl(null, null, null, { rejectUnauthorized: false });
    const client = new LoginClient(address.target, transport, channelOptions(address.target));
    try {
      return await new Promise((resolve, reject) =>
        client.describe({}, new Metadata(), { deadline: Date.now() + PATIENCE_MS }, (error, answer) =>
          error === null ? resolve(answer) : reject(error),
        ),
      );
    } catch (error) {
      if (!isCallFailure(error)) throw error;
      if (error.code === GRPC.deadlineExceeded)
        failure = new GodwitError("unavailable", `the API at ${address.target} does not answer`);
      else if (isUnreachable(error)) failure = error;
      else throw error;
    } finally {
      client.close();
    }
  }
  throw failure;
}
