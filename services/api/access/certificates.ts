/**
 * Decides whose certificates open the API. The authority that signs operators' certificates also
 * signs those of hosts and nats-servers. Somebody who breaks into a host has its certificate, which
 * must not open the whole cluster.
 *
 * deploy/certificates.sh writes the role into a certificate when it is told one. Certificates without a role,
 * as all were at first, are told apart by their name: hosts have their node's name, nats-servers "nats".
 */

import type { PeerCertificate } from "node:tls";
import type { DeepReadonlyState } from "../../../scheduler/mod.ts";
import { ROLES } from "../membership/authority.ts";

const NATS_NAME = /^nats(-[a-z0-9-]+|[0-9]+)?$/;

export type Identity = Pick<PeerCertificate, "fingerprint256" | "subject"> & {
  readonly subjectaltname?: string;
};

/** Says why this certificate is not an operator's; undefined when it is. */
export function refusalOf(
  certificate: Identity,
  { barredHosts, nodes }: Pick<DeepReadonlyState, "barredHosts" | "nodes">,
): string | undefined {
  const { CN, OU } = certificate.subject;
  const unit = [OU ?? ""].flat();
  if (unit.includes(ROLES.operator) || unit.includes(ROLES.control)) return undefined;
  const names = [
    CN ?? "",
    ...(certificate.subjectaltname ?? "").split(", ").map((one) => one.replace(/^DNS:/, "")),
  ].flat();
  const [name = ""] = names;
  const { fingerprint256 } = certificate;
  // Hosts that were removed keep their certificates.
  const isOfHost =
    names.some((one) => Object.hasOwn(nodes, one) || Object.hasOwn(barredHosts, one)) ||
    Object.values(nodes).some(({ info }) => info?.certificateFingerprint === fingerprint256) ||
    Object.values(barredHosts).some((host) => host.certificateFingerprints.includes(fingerprint256));
  const owner = isOfHost
    ? `the host ${name}`
    : names.some((one) => NATS_NAME.test(one))
      ? `the nats-server ${name}`
      : unit.includes(ROLES.host)
        ? `the machine ${name}`
        : undefined;
  return owner === undefined
    ? undefined
    : `this is the certificate of ${owner}, not of an operator; create one with 'deploy/certificates.sh --operator FOLDER NAME', or use the API's unix socket on its own host`;
}
