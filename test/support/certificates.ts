/** Makes certificates that expire when a test wants them to. */

import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";

import type { TlsFiles } from "../../shared/net/certificate-expiry.ts";
import { mustRun } from "../../shared/programs/command.ts";
import { until } from "./until.ts";

const SCRIPT = `${import.meta.dirname}/../../deploy/certificates.sh`;

/** Makes a certificate for 127.0.0.1 in the folder, which also has the authority. With 0 days, it has expired. */
export async function certificateFor(folder: string, name: string, days: number): Promise<TlsFiles> {
  const [certFile, keyFile, caFile] = [`${folder}/${name}.crt`, `${folder}/${name}.key`, `${folder}/ca.crt`];
  await mustRun(SCRIPT, [folder, name, "127.0.0.1"]);
  const signer = ["-CA", caFile, "-CAkey", `${folder}/ca.key`, "-set_serial", String(Date.now())];
  const x509 = (...words: string[]) => mustRun("openssl", ["x509", "-copy_extensions", "copy", ...words]);
  await x509("-x509toreq", "-in", certFile, "-key", keyFile, "-out", `${folder}/request`);
  await x509("-req", "-in", `${folder}/request`, ...signer, "-days", String(days), "-out", certFile);
  // Certificates count in seconds, and include their last one.
  const lastMs = new X509Certificate(readFileSync(certFile)).validToDate.getTime() + 1_000;
  if (days === 0) await until(`the certificate of ${name} to expire`, () => Date.now() > lastMs);
  return { certFile, keyFile, caFile };
}
