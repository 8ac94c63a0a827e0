/** Makes the web UI answer on this machine's localhost. The APIs that serve it are in a network namespace of their own. */

import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream";

import type { ClusterPlan } from "./plan.ts";
import { PORTS } from "../../proto/contract/ports.ts";

const addressFile = (dataDir: string): string => join(dataDir, "run", "page-address");

/** Returns undefined for a cluster without an uplink. */
export function uiAddress(dataDir: string): string | undefined {
  try {
    return readFileSync(addressFile(dataDir), "utf8");
  } catch {
    return undefined;
  }
}

function relay(browser: Socket, [path, ...others]: readonly string[]): void {
  if (path === undefined) return void browser.destroy();
  const api = connect(path);
  const tryNext = (): void => relay(browser, others);
  api.once("error", tryNext).once("connect", () => {
    api.off("error", tryNext);
    pipeline(browser, api, browser, () => [browser, api].forEach((socket) => socket.destroy()));
  });
}

export async function relayUi({ dataDir, schedulers }: ClusterPlan): Promise<void> {
  const paths = schedulers.map(({ uiSocketPath }) => uiSocketPath);
  const server = createServer({ noDelay: true }, (browser) =>
    relay(
      browser.on("error", () => browser.destroy()),
      paths,
    ),
  );
  const listen = (port: number): Promise<unknown> => once(server.listen(port, "127.0.0.1"), "listening");
  // Another cluster may have the usual port.
  await listen(Number(URL.parse(uiAddress(dataDir) ?? "")?.port ?? PORTS.webUi)).catch(() => listen(0));
  writeFileSync(addressFile(dataDir), `http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
}
