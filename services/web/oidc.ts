/** Finds an OpenID Connect provider. */

import { allowInsecureRequests, type Configuration, discovery, None } from "openid-client";

import { GodwitError, messageOf } from "../../shared/error.ts";
import { isLoopback } from "../../shared/net/loopback.ts";

export interface OidcConfig {
  readonly issuer: string;
  readonly clientId: string;
  readonly clientSecret?: string | undefined;
  readonly scope: string;
  readonly nameClaim: string;
  readonly groupsClaim: string;
}

const PATIENCE_SECONDS = 10;

export async function discover(
  config: Pick<OidcConfig, "clientId" | "clientSecret" | "issuer">,
): Promise<Configuration> {
  const { clientId, clientSecret, issuer } = config;
  try {
    const url = new URL(issuer);
    const options = {
      timeout: PATIENCE_SECONDS,
      execute: isLoopback(url.hostname) ? [allowInsecureRequests] : [],
    };
    return await discovery(
      url,
      clientId,
      clientSecret,
      clientSecret === undefined ? None() : undefined,
      options,
    );
  } catch (cause) {
    throw new GodwitError("refused", `cannot ask the provider ${issuer}: ${messageOf(cause)}`, { cause });
  }
}
