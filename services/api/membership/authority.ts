/** Makes keys and certificates with openssl. They have the same form as those of deploy/certificates.sh. */

import { generateKeyPairSync, type KeyObject, randomBytes } from "node:crypto";
import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { isIP } from "node:net";
import { tmpdir } from "node:os";

import { mustRun } from "../../../shared/programs/command.ts";

/** Roles as they stand in the subject's organisational unit. */
export const ROLES = { operator: "Godwit operator", host: "Godwit host", control: "Godwit control" } as const;
/** A further unit in each certificate since 0.5 that may open the API. Earlier ones are admins unless a binding says otherwise. */
export const NEEDS_ROLES = "Godwit needs roles";
export const CERTIFICATE_DAYS = 365;
const AUTHORITY_DAYS = 20 * 365;

export interface AuthorityFiles {
  readonly certFile: string;
  readonly keyFile: string;
}

export interface Subject {
  readonly role: keyof typeof ROLES;
  /** Letters, digits and dashes. */
  readonly name: string;
  /** Addresses and names at which it serves. Without any, the certificate is of no use to a server. */
  readonly serves?: readonly string[];
}

const openssl = (words: readonly string[]) => mustRun("openssl", words, { timeoutMs: 60_000 });

/** Returns a private key as PEM. */
export const newKey = (): string =>
  generateKeyPairSync("ec", { namedCurve: "P-256" })
    .privateKey.export({ type: "pkcs8", format: "pem" })
    .toString();

/** Returns a certificate that is signed with its own key. A host shows one until it has a real one. */
export async function selfSigned(keyFile: string, name: string): Promise<string> {
  const extensions = [
    "basicConstraints=critical,CA:TRUE",
    "keyUsage=critical,digitalSignature,keyCertSign,cRLSign",
  ];
  const words = ["req", "-x509", "-key", keyFile, "-days", String(AUTHORITY_DAYS), "-subj", `/CN=${name}`];
  return (await openssl([...words, ...extensions.flatMap((one) => ["-addext", one])])).stdout;
}

export async function sign(
  authority: AuthorityFiles,
  publicKey: KeyObject,
  { name, role, serves = [] }: Subject,
): Promise<string> {
  await using folder = await mkdtempDisposable(`${tmpdir()}/godwit-sign-`);
  const names = serves.map((one) => `${isIP(one) === 0 ? "DNS" : "IP"}:${one}`);
  const extensions = [
    "basicConstraints=critical,CA:FALSE",
    "keyUsage=critical,digitalSignature",
    ...(names.length === 0
      ? ["extendedKeyUsage=clientAuth"]
      : ["extendedKeyUsage=serverAuth,clientAuth", `subjectAltName=${names.join(",")}`]),
  ];
  await writeFile(`${folder.path}/extensions`, extensions.join("\n"));
  await writeFile(`${folder.path}/key`, publicKey.export({ type: "spki", format: "pem" }));
  const units = role === "operator" ? `/OU=${ROLES[role]}/OU=${NEEDS_ROLES}` : `/OU=${ROLES[role]}`;
  const { stdout } = await openssl([
    ...["x509", "-new", "-subj", `${units}/CN=${name}`, "-force_pubkey", `${folder.path}/key`],
    ...["-CA", authority.certFile, "-CAkey", authority.keyFile, "-days", String(CERTIFICATE_DAYS)],
    ...["-set_serial", `0x${randomBytes(16).toString("hex")}`, "-extfile", `${folder.path}/extensions`],
  ]);
  return stdout;
}
