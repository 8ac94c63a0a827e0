/** Renews this machine's certificates, and makes those of operators. */

import { createPublicKey, X509Certificate } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";

import { GodwitError } from "../../shared/error.ts";
import { DAY_MS, HOW_TO_RENEW } from "../../shared/net/expiry-words.ts";
import { isName } from "../../proto/contract/ids.ts";
import { grantsText, grantText } from "../../proto/contract/rights.ts";
import type { Grant } from "../../proto/gen/godwit/v1/access.ts";
import { CERTIFICATE_DAYS, newKey, sign } from "../api/membership/authority.ts";
import type { ApiClient } from "../client/api-client.ts";
import { askApi } from "./cluster.ts";
import { ask, patiently } from "./control-client.ts";
import { CONTROL_PAIRS, readRole, signOwn } from "./control/role.ts";
import { isControlMachine, pairOf, readMembership, store } from "./files.ts";
import { lineOf } from "./host.ts";
import { systemctl } from "./units.ts";

export const API_BACK_WITHIN_MS = 120_000;

const certificateIn = (file: string): X509Certificate => new X509Certificate(readFileSync(file));
const daysLeft = (file: string): number =>
  Math.floor((certificateIn(file).validToDate.getTime() - Date.now()) / DAY_MS);

/** Returns the files that were renewed. The keys stay, because the cluster knows a host by its key. */
export async function renew(isForced: boolean): Promise<string[]> {
  const membership = readMembership();
  if (membership === undefined)
    throw new GodwitError(
      "refused",
      `only machines that 'godwit init' or 'godwit join' has set up can renew their certificates: ${HOW_TO_RENEW}`,
    );
  const isDue = (file: string): boolean => isForced || daysLeft(file) < CERTIFICATE_DAYS / 2;
  const renewed: string[] = [];
  const role = readRole();
  for (const name of CONTROL_PAIRS) {
    const { certFile } = pairOf(name);
    if (role === undefined || !isDue(certFile)) continue;
    store(certFile, await signOwn(name, role));
    if (name === "nats") await systemctl("try-reload-or-restart", "nats-server");
    if (name === "api") await systemctl("try-restart", "godwit-api");
    renewed.push(certFile);
  }
  const { certFile } = pairOf("host");
  if (!isDue(certFile)) return renewed;
  const { certificate } = await patiently("this host's certificate was not renewed", API_BACK_WITHIN_MS, () =>
    ask(lineOf(membership), "renew", { node: membership.node }),
  );
  // The agent reads the file whenever it connects.
  store(certFile, certificate);
  return [...renewed, certFile];
}

/**
 * Returns the roles of the name. All certificates of one name share them, so a new one must not change them: that
 * would bring a revoked certificate back.
 */
export async function settleRoles(
  api: ApiClient,
  name: string,
  given: Grant[] | undefined,
): Promise<Grant[]> {
  const subject = `cert:${name}`;
  const known = (await api.call("listAccess", {})).bindings.find((one) => one.subject === subject)?.grants;
  if (known === undefined) {
    if (given === undefined)
      throw new GodwitError("invalid", `say with --role what ${subject} may do, such as --role admin`);
    return (await api.call("setAccess", { subject, grants: given })).grants;
  }
  if (given !== undefined && !isDeepStrictEqual(new Set(given.map(grantText)), new Set(known.map(grantText))))
    throw new GodwitError(
      "exists",
      `${subject} has other roles (${grantsText(known)}), which all its certificates share: choose another name, or change them with 'godwit access set'`,
    );
  return known;
}

/** Writes ca.crt, NAME.crt and NAME.key into the folder, and returns the certificate's roles. */
export async function createOperator(name: string, folder: string, roles?: Grant[]): Promise<Grant[]> {
  if (!isName(name) || name === "ca")
    throw new GodwitError("invalid", "use a name of lower-case letters, digits and dashes");
  if (!isControlMachine())
    throw new GodwitError("refused", "run this on a control machine, which has the authority's key");
  if (existsSync(`${folder}/${name}.key`))
    throw new GodwitError("exists", `${folder}/${name}.key exists already`);
  const key = newKey();
  const certificate = await sign(pairOf("ca"), createPublicKey(key), { role: "operator", name });
  mkdirSync(folder, { recursive: true });
  // The roles come first, because an API of 0.4 takes a certificate without any for an admin's.
  const grants = await askApi((api) => settleRoles(api, name, roles));
  writeFileSync(`${folder}/${name}.key`, key, { mode: 0o600, flag: "wx" });
  writeFileSync(`${folder}/${name}.crt`, certificate);
  writeFileSync(`${folder}/ca.crt`, readFileSync(pairOf("ca").certFile));
  return grants;
}
