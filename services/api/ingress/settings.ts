/** Applies the flags of `ingress on` to the present settings, and checks the result. Pure. */

import { messageOf } from "../../../shared/error.ts";
import { MAX_ACME_ROOT_BYTES } from "../../../proto/contract/ingress.ts";
import type { IngressSettings, StartIngressRequest } from "../../../proto/gen/godwit/v1/ingress.ts";
import { certificatesIn } from "./certificates.ts";
import { invalid } from "../../../proto/settings/invalid.ts";

/** Returns only the certificates, so that a key in the same file stays out of the log. */
function rootsIn(pem: string): string {
  if (pem.length > MAX_ACME_ROOT_BYTES) throw invalid("the ACME server's root is too large");
  try {
    return certificatesIn(pem).join("");
  } catch (error) {
    throw invalid(`the ACME server's root is invalid: ${messageOf(error)}`);
  }
}

export function changedSettings(before: IngressSettings, change: StartIngressRequest): IngressSettings {
  const { acmeUrl = before.acmeUrl } = change;
  const { acmeRoot = acmeUrl === before.acmeUrl ? before.acmeRoot : "", email = acmeUrl && before.email } =
    change;
  if (acmeUrl === "" && email + acmeRoot !== "")
    throw invalid("the internal authority takes no --email or --acme-root: add --acme");
  // Caddy would read braces in either as a placeholder.
  if (acmeUrl !== "" && !(/^https:\/\/[\w.:/%~?&=+-]{1,500}$/.test(acmeUrl) && URL.canParse(acmeUrl)))
    throw invalid("the ACME directory must be a URL such as https://ca.example.org/directory");
  if (email !== "" && !/^[\w.%+'-]{1,64}@[\w.-]{1,253}$/.test(email))
    throw invalid("the email must be an address such as ops@example.org");
  return { acmeUrl, email, acmeRoot: acmeRoot && rootsIn(acmeRoot) };
}
