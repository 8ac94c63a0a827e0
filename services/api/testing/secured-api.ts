/** An API with TLS, a login provider, a key for secrets, and its web UI, in front of a cluster of simulated agents. */

import { execFile } from "node:child_process";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

import { pino } from "pino";

import { parseGrant } from "../../../proto/contract/rights.ts";
import { type Scheduler, startScheduler } from "../../../scheduler/mod.ts";
import { freePort } from "../../../test/support/free-port.ts";
import type { NatsServer } from "../../../test/support/nats-server.ts";
import { runCommand } from "../../cli/testing/run-command.ts";
import { connect, type Godwit } from "../../client/mod.ts";
import { TestProvider } from "../../web/testing/provider.ts";
import { Provider } from "../access/provider.ts";
import { LayerStore } from "../image/layer-store.ts";
import { startWebUi } from "../web-ui.ts";
import { startApi } from "../server.ts";
import type { ApiCluster } from "./api-cluster.ts";

const SCRIPT = fileURLToPath(new URL("../../../deploy/certificates.sh", import.meta.url));
export const makeCertificate = (...words: string[]): Promise<unknown> => promisify(execFile)(SCRIPT, words);

/** Disposing of the cluster stops it. */
export async function startSecuredApi(cluster: ApiCluster) {
  const { connection, scheduler, stack } = cluster;
  const folder = join(cluster.folder, "tls");
  await makeCertificate(folder, "api", "127.0.0.1");
  const tls = { caFile: `${folder}/ca.crt`, certFile: `${folder}/api.crt`, keyFile: `${folder}/api.key` };
  const provider = stack.use(await TestProvider.start());
  const logger = pino({ level: process.env["GODWIT_TEST_LOG"] ?? "silent" });
  const anyPort = { kind: "tcp", host: "127.0.0.1", port: 0 } as const;
  const { addresses } = stack.use(
    await startApi({
      ...{ scheduler, connection, logger, tls, maxImageBytes: 2 ** 30, version: "1.2.3" },
      layers: await LayerStore.open(connection, 1),
      listen: [anyPort, { kind: "unix", path: join(cluster.folder, "run", "secured.sock") }],
      dataDir: join(cluster.folder, "secured"),
      provider: new Provider(provider.config),
      sealKey: "5e".repeat(32),
    }),
  );
  const page = stack.use(
    await startWebUi({ tls, oidc: provider.config, webListen: anyPort }, addresses, logger),
  );
  const [address = "", socket = ""] = addresses;
  const root = stack.use(await connect({ address: socket }));
  const connectAs = async (token: string): Promise<Godwit> =>
    stack.use(await connect({ address, token, tls: { ca: tls.caFile } }));
  return {
    ...{ address, socket, folder, root, provider, connectAs, caFile: tls.caFile, page: page.address },
    token: async (name: string, ...roles: string[]): Promise<string> =>
      (await root.createToken({ name, grants: roles.map(parseGrant) })).token,
    /** Runs the command as root, or over TLS with these variables. */
    cli: (
      words: readonly string[],
      { env, input = "" }: { env?: Record<string, string>; input?: string } = {},
    ) =>
      runCommand(words, {
        api: env === undefined ? socket : address,
        env: { ...env, GODWIT_TLS_CA: tls.caFile },
        stdin: input.length === 0 ? undefined : Buffer.from(input),
        timeoutMs: 120_000,
      }),
  };
}

export type SecuredApi = Awaited<ReturnType<typeof startSecuredApi>>;

/** Starts another scheduler with an API that has only TLS, and lets it lead. The secured API then belongs to a standby. */
export async function startOtherLeader(
  cluster: ApiCluster,
  server: NatsServer,
  { caFile, folder }: Pick<SecuredApi, "caFile" | "folder">,
): Promise<Scheduler> {
  const id = "s2";
  const [connection, logger, port] = [await server.connect(), pino({ level: "silent" }), await freePort()];
  cluster.stack.defer(() => connection.close());
  const scheduler = cluster.stack.use(
    await startScheduler({
      ...{ connection, logger, settings: server.settings, id, version: "1.2.3" },
      addresses: [`127.0.0.1:${port}`],
      leaderLeaseMs: 15_000,
    }),
  );
  cluster.stack.use(
    await startApi({
      ...{ scheduler, connection, logger, maxImageBytes: 2 ** 30, version: "1.2.3" },
      dataDir: join(cluster.folder, id),
      layers: await LayerStore.open(connection, 1),
      listen: [{ kind: "tcp", host: "127.0.0.1", port }],
      tls: { caFile, certFile: `${folder}/api.crt`, keyFile: `${folder}/api.key` },
    }),
  );
  await scheduler.lead();
  await cluster.until(`${id} to lead`, () =>
    cluster.scheduler.schedulers().some(({ id, role }) => id === id && role === "leader"),
  );
  return scheduler;
}
