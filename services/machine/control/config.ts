/** Makes the configuration of nats-server and of the API on a control machine. Pure. */

import { fromSeed } from "@nats-io/jwt";

import { AUTH_SUBJECT, rightsOf, SCHEDULER_USER } from "../../../proto/contract/nats-rights.ts";
import { API_SOCKET } from "../../client/address.ts";
import { NATS_DIR, pairOf } from "../files.ts";
import type { ControlPlane, Member } from "./plane.ts";
import { PORTS } from "../../../proto/contract/ports.ts";
import { ROUTE_PINGS } from "../../../shared/net/nats-patience.ts";

/** Where systemd provides the API's credentials; see deploy/systemd/godwit-api.service. */
const CREDENTIALS = "/run/credentials/godwit-api.service";
const PATIENCE_SECONDS = 10;

const { publish = [], subscribe = [] } = rightsOf(SCHEDULER_USER) ?? {};

type Place = Pick<Member, "address" | "name">;
type Plane = Pick<ControlPlane, "generation" | "secrets"> & { readonly machines: readonly Place[] };

export const natsUrlOf = (addresses: readonly string[]): string =>
  addresses.map((address) => `tls://${address}:${PORTS.nats}`).join();

export const addressesOf = ({ machines }: Pick<Plane, "machines">): string[] =>
  machines.map(({ address }) => address);

/** nats-server reads JSON too. deploy/nats/cluster.conf explains the settings. */
export function natsConfig({ address, name }: Place, plane: Plane): object {
  const { issuerSeed, password, routePassword } = plane.secrets;
  const tls = {
    cert_file: pairOf("nats").certFile,
    key_file: pairOf("nats").keyFile,
    ca_file: pairOf("ca").certFile,
    verify: true,
    timeout: PATIENCE_SECONDS,
  };
  // Routes need a password: every host has a certificate from the CA, so that alone must not let it join as a server.
  const cluster = {
    name: `godwit-${plane.generation}`,
    listen: `${address}:${PORTS.natsRoutes}`,
    ...ROUTE_PINGS,
    routes: addressesOf(plane).map((one) => `nats://route:${routePassword}@${one}:${PORTS.natsRoutes}`),
    authorization: { user: "route", password: routePassword, timeout: PATIENCE_SECONDS },
    tls,
  };
  const permissions = {
    publish: [...publish, "$SYS._INBOX.>", "$JS.SNAPSHOT.>"],
    subscribe: [...subscribe, AUTH_SUBJECT],
  };
  return {
    server_name: name,
    listen: `${address}:${PORTS.nats}`,
    max_payload: 8 * 2 ** 20,
    tls: { handshake_first: true, ...tls },
    jetstream: {
      store_dir: `${NATS_DIR}/${plane.generation}`,
      sync_interval: "always",
      // Only the disk is the limit. The default depends on how much of it was free when the server started.
      max_file_store: 2 ** 50,
    },
    authorization: {
      timeout: PATIENCE_SECONDS,
      users: [{ user: SCHEDULER_USER, password, permissions }],
      auth_callout: {
        issuer: fromSeed(Buffer.from(issuerSeed)).getPublicKey(),
        auth_users: [SCHEDULER_USER],
      },
    },
    ...(plane.machines.length > 1 && { cluster }),
  };
}

export function apiConfig({ address, name }: Place, plane: Pick<Plane, "machines">): object {
  const tls = {
    certFile: pairOf("api").certFile,
    keyFile: `${CREDENTIALS}/api.key`,
    caFile: pairOf("ca").certFile,
  };
  return {
    schedulerId: name,
    natsUrl: natsUrlOf(addressesOf(plane)),
    natsUser: SCHEDULER_USER,
    natsPasswordFile: `${CREDENTIALS}/nats-password`,
    natsTls: tls,
    replicas: plane.machines.length,
    dataDir: "/var/lib/godwit-api",
    listen: [`unix:${API_SOCKET}`, `${address}:${PORTS.api}`],
    tls,
    webListen: `${address}:${PORTS.webUi}`,
    joinListen: `${address}:${PORTS.join}`,
    authorityKeyFile: `${CREDENTIALS}/ca.key`,
    natsIssuerSeedFile: `${CREDENTIALS}/issuer.seed`,
  };
}

/** The keys of api.json that follow from the control plane. Operators may set all others. */
export const OWN_API_KEYS = Object.keys(apiConfig({ address: "", name: "" }, { machines: [] }));
