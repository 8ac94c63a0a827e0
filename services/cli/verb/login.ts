/** `login`: gets an ID token with the device flow (RFC 8628), which also works where there is no browser. */

import { initiateDeviceAuthorization, pollDeviceAuthorizationGrant } from "openid-client";

import { GodwitError } from "../../../shared/error.ts";
import { discover } from "../../web/oidc.ts";
import { remark, say } from "../say.ts";

export async function logIn(options: { issuer: string; clientId: string; scope: string }): Promise<void> {
  const provider = await discover(options);
  const device = await initiateDeviceAuthorization(provider, { scope: options.scope });
  remark(
    `Open ${device.verification_uri_complete ?? device.verification_uri} and confirm the code ${device.user_code}.`,
  );
  const { id_token: token } = await pollDeviceAuthorizationGrant(provider, device);
  if (token === undefined)
    throw new GodwitError("refused", 'the provider sent no ID token; the scope needs "openid"');
  say(token);
}
