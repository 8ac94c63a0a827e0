/**
 * Makes the web UI and the API's HTTP routes answer on this machine's localhost. The APIs that serve them are in a network
 * namespace of their own.
 */

import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream";

import { orUndefined } from "../../shared/or-undefined.ts";
import type { ClusterPlan } from "./plan.ts";
import { PORTS } from "../../proto/contract/ports.ts";

type AddressFile = "page-address" | "http-address";

/**
 * Every user of this machine can reach localhost, and the API's socket takes a gRPC client for root. After an empty line,
 * which HTTP/1.1 ignores, a connection can only be HTTP, and that always needs a token.
 */
const ONLY_HTTP = "\r\n";

/** Returns undefined for a cluster without an uplink. */
function addressIn(dataDir: string, file: AddressFile): string | undefined {
  return orUndefined(() => readFileSync(join(dataDir, "run", file), "utf8"));
}

export const uiAddress = (dataDir: string): string | undefined => addressIn(dataDir, "page-address");
export const httpAddress = (dataDir: string): string | undefined => addressIn(dataDir, "http-address");

function relay(client: Socket, [path, ...others]: readonly string[], prefix: string): void {
  if (path === undefined) return void client.destroy();
  const api = connect(path);
  const tryNext = (): void => relay(client, others, prefix);
  api.once("error", tryNext).once("connect", () => {
    api.off("error", tryNext).write(prefix);
    pipeline(client, api, client, () => [client, api].forEach((socket) => socket.destroy()));
  });
}

export async function relayToApis({ dataDir, schedulers }: ClusterPlan): Promise<void> {
  const open = async (file: AddressFile, usualPort: number, paths: string[], prefix = ""): Promise<void> => {
    const server = createServer({ noDelay: true }, (client) =>
      relay(
        client.on("error", () => client.destroy()),
        paths,
        prefix,
      ),
    );
    const listen = (port: number): Promise<unknown> => once(server.listen(port, "127.0.0.1"), "listening");
    // Another cluster may have the usual port.
    await listen(Number(URL.parse(addressIn(dataDir, file) ?? "")?.port ?? usualPort)).catch(() => listen(0));
    writeFileSync(join(dataDir, "run", file), `http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
  };
  await open(
    "page-address",
    PORTS.webUi,
    schedulers.map(({ uiSocketPath }) => uiSocketPath),
  );
  await open(
    "http-address",
    PORTS.api,
    schedulers.map(({ socketPath }) => socketPath),
    ONLY_HTTP,
  );
}
