/** Decides which certificate authority `godwit login` trusts for a cluster. A login is sent to no server before that. */

import { readFileSync } from "node:fs";
import { createInterface } from "node:readline/promises";

import { GodwitError, messageOf } from "../../shared/error.ts";
import { certificatesIn, fingerprintOf } from "../../proto/contract/authorities.ts";
import { isOwn } from "../client/address.ts";
import { isUnreachable } from "../client/call-failure.ts";
import { describeLogin } from "../client/describe-login.ts";
import { remark } from "../local/say.ts";

export interface TrustOptions {
  readonly ca?: string | undefined;
  readonly fingerprint?: string | undefined;
}

/** Returns the certificates in a file, as PEM. */
export function readAuthority(path: string): string {
  try {
    const pem = certificatesIn(readFileSync(path, "utf8")).join("");
    if (pem === "") throw new Error("it contains no certificate");
    return pem;
  } catch (cause) {
    throw new GodwitError("invalid", `cannot use ${path} as the cluster's authority: ${messageOf(cause)}`, {
      cause,
    });
  }
}

async function confirm(api: string, fingerprint: string): Promise<void> {
  const unknown = `the certificate authority of ${api} is not known here. Its fingerprint is ${fingerprint}`;
  const compare = "'godwit access invite' shows your admin the right one";
  if (!process.stdin.isTTY || !process.stderr.isTTY)
    throw new GodwitError("refused", `${unknown}; ${compare}. Repeat with --fingerprint or --ca`);
  remark(`T${unknown.slice(1)}\n${compare}. Whoever has this authority's key will get your login.`);
  using terminal = createInterface({ input: process.stdin, output: process.stderr });
  const answer = await terminal.question("Trust it? (yes/no) ");
  if (!/^y(es)?$/i.test(answer.trim())) throw new GodwitError("refused", "the authority was not trusted");
}

/**
 * Returns the authority as PEM. Undefined means that the API is on this machine and has no TLS.
 * @param known the authority that was trusted for this cluster before
 */
export async function trustedAuthority(
  targets: readonly string[],
  { ca, fingerprint }: TrustOptions,
  known: string | undefined,
): Promise<string | undefined> {
  if (ca !== undefined) return readAuthority(ca);
  const remote = targets.filter((target) => !target.startsWith("unix:")).map((target) => ({ target }));
  if (fingerprint === undefined) {
    const file = process.env["GODWIT_TLS_CA"];
    if (known !== undefined || remote.length === 0) return known;
    if (file) return readAuthority(file);
  } else if (remote.length === 0) throw new GodwitError("invalid", "a socket has no fingerprint");
  let offered;
  try {
    offered = certificatesIn((await describeLogin(remote, { isVerified: false })).authority);
  } catch (error) {
    if (fingerprint === undefined && isUnreachable(error) && targets.every(isOwn)) return undefined;
    throw error;
  }
  if (offered.length === 0)
    throw new GodwitError("refused", `${targets.join()} names no certificate authority`);
  const found = fingerprintOf(offered);
  if (fingerprint === undefined) await confirm(targets.join(), found);
  else if (fingerprint.toLowerCase() !== found)
    throw new GodwitError(
      "refused",
      `the authority of ${targets.join()} has another fingerprint, ${found}: this is not the cluster that you were invited to`,
    );
  return offered.join("");
}
