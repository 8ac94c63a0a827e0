/** Makes the configuration of nats-server and of the API on a control machine. Pure. */

import { AUTH_SUBJECT, rightsOf, SCHEDULER_USER } from "../../deploy/nats/rights.ts";
import { JOIN_PORT } from "../../proto/contract/join-token.ts";
import { API_SOCKET } from "../cli/address.ts";
import { pairOf } from "./files.ts";

export const [NATS_PORT, API_PORT] = [4222, 7443];
/** systemd shows the API's secret files here; see deploy/systemd/godwit-api.service. */
const CREDENTIALS = "/run/credentials/godwit-api.service";

const { publish = [], subscribe = [] } = rightsOf(SCHEDULER_USER) ?? {};

interface Control {
  readonly name: string;
  readonly address: string;
}

/** nats-server reads JSON too. deploy/nats/cluster.conf explains the settings. */
export const natsConfig = ({ address, name }: Control, password: string, issuer: string): object => ({
  server_name: name,
  listen: `${address}:${NATS_PORT}`,
  max_payload: 8 * 2 ** 20,
  tls: {
    handshake_first: true,
    cert_file: pairOf("nats").certFile,
    key_file: pairOf("nats").keyFile,
    ca_file: pairOf("ca").certFile,
    verify: true,
    timeout: 10,
  },
  jetstream: { store_dir: "/var/lib/godwit-nats", sync_interval: "always" },
  authorization: {
    timeout: 10,
    users: [
      {
        user: SCHEDULER_USER,
        password,
        permissions: { publish: [...publish, "$SYS._INBOX.>"], subscribe: [...subscribe, AUTH_SUBJECT] },
      },
    ],
    auth_callout: { issuer, auth_users: [SCHEDULER_USER] },
  },
});

export function apiConfig({ address, name }: Control): object {
  const tls = {
    certFile: pairOf("api").certFile,
    keyFile: `${CREDENTIALS}/api.key`,
    caFile: pairOf("ca").certFile,
  };
  return {
    schedulerId: name,
    natsUrl: `tls://${address}:${NATS_PORT}`,
    natsUser: SCHEDULER_USER,
    natsPasswordFile: `${CREDENTIALS}/nats-password`,
    natsTls: tls,
    dataDir: "/var/lib/godwit-api",
    listen: [`unix:${API_SOCKET}`, `${address}:${API_PORT}`],
    tls,
    joinListen: `${address}:${JOIN_PORT}`,
    authorityKeyFile: `${CREDENTIALS}/ca.key`,
    natsIssuerSeedFile: `${CREDENTIALS}/issuer.seed`,
  };
}
