/** Asks the APIs of clusters on this machine, and announces the one that the CLI finds by itself. */

import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";

import { type CallOptions, credentials, Metadata } from "@grpc/grpc-js";

import { isListening } from "../../shared/net/socket-probe.ts";
import {
  GodwitClient,
  type ClusterStatus,
  type ContainerInfo,
  type ListContainersResponse,
  type ListNodesResponse,
  type NodeSummary,
} from "../../proto/gen/godwit/v1/api.ts";
import { EVERYTHING } from "../../proto/contract/rights.ts";
import type { CreatedToken } from "../../proto/gen/godwit/v1/access.ts";
import { Network } from "../../proto/gen/godwit/v1/network.ts";
import { orUndefined } from "../../shared/or-undefined.ts";
import { ADDRESS_FILE } from "../client/address.ts";
import { ENTRY_ADDRESS, LAN_RANGE } from "./plan.ts";
import { START_TIMEOUT_MS } from "./wait.ts";

/** Timeout for reads, which the caller retries. A change is sent once, and waits as long as a busy machine needs. */
const QUESTION_TIMEOUT_MS = 5_000;

/** Lists the nodes as the leader knows them; undefined while none of the schedulers at these addresses leads. */
export async function listNodes(addresses: string): Promise<NodeSummary[] | undefined> {
  const answer = await askInTurn<ListNodesResponse>(addresses, (client, options, done) =>
    client.listNodes({}, new Metadata(), options, done),
  ).catch(() => undefined);
  return answer?.nodes;
}

/** Returns what the scheduler at this address knows, whoever leads; undefined when it does not answer. */
function localStatus(address: string): Promise<ClusterStatus | undefined> {
  return askInTurn<ClusterStatus>(address, (client, options, done) =>
    client.status({ local: true }, new Metadata(), options, done),
  ).catch(() => undefined);
}

/** Returns true when the API at this address answers, whoever leads. */
export const answers = async (address: string): Promise<boolean> =>
  (await localStatus(address)) !== undefined;

/** Returns for how many milliseconds nats-server has stored nothing, although it answers the scheduler there. */
export const logStuckMs = async (address: string): Promise<number> =>
  (await localStatus(address))?.logStuckMs ?? 0;

type Done<T> = (error: Error | null, answer: T) => void;

/** Makes a call to each of the APIs at these addresses, until one answers. Most calls are answered only by the leader. */
async function askInTurn<T>(
  addresses: string,
  call: (client: GodwitClient, options: CallOptions, done: Done<T>) => unknown,
  timeoutMs = QUESTION_TIMEOUT_MS,
): Promise<T> {
  let failure: unknown;
  for (const address of addresses.split(",")) {
    const client = new GodwitClient(address, credentials.createInsecure());
    try {
      return await new Promise<T>((resolve, reject) => {
        call(client, { deadline: Date.now() + timeoutMs }, (error, answer) =>
          error === null ? resolve(answer) : reject(error),
        );
      });
    } catch (error) {
      failure = error;
    } finally {
      client.close();
    }
  }
  throw failure;
}

export async function listContainers(addresses: string): Promise<ContainerInfo[]> {
  const answer = await askInTurn<ListContainersResponse>(addresses, (client, options, done) =>
    client.listContainers({ node: "" }, new Metadata(), options, done),
  );
  return answer.containers;
}

/** Returns an admin's token, with which the owner of this machine opens the web UI. */
export async function createUiToken(addresses: string): Promise<string> {
  const request = { name: "dev", grants: [...EVERYTHING], validSeconds: 0 };
  const { token } = await askInTurn<CreatedToken>(
    addresses,
    (client, options, done) => client.createToken(request, new Metadata(), options, done),
    START_TIMEOUT_MS,
  );
  return token;
}

/** Makes the LAN "lan" of the hosts' own network, and gives the cluster an entry address in it. */
export async function createEntry(addresses: string): Promise<void> {
  const lan = Network.create({ name: "lan", external: "eth0", range: LAN_RANGE });
  await askInTurn(
    addresses,
    (client, options, done) => client.createNetwork(lan, new Metadata(), options, done),
    START_TIMEOUT_MS,
  );
  const entry = { network: lan.name, address: ENTRY_ADDRESS };
  await askInTurn(
    addresses,
    (client, options, done) => client.setConnectivity({ entry }, new Metadata(), options, done),
    START_TIMEOUT_MS,
  );
}

/** Yields at once, and then after events of the cluster. It ends when none of the APIs sends any more. */
export async function* changesOf(addresses: string): AsyncGenerator<void> {
  for (const address of addresses.split(",")) {
    const client = new GodwitClient(address, credentials.createInsecure());
    const events = client.events({ follow: true, sinceMs: Date.now() });
    let changed = Promise.withResolvers<boolean>();
    let isOpen = true;
    events.on("data", () => changed.resolve(true));
    for (const end of ["error", "end"]) events.on(end, () => changed.resolve((isOpen = false)));
    try {
      // Events that come while the caller works count as one.
      do {
        changed = Promise.withResolvers();
        yield;
      } while (isOpen && (await changed.promise));
    } finally {
      events.cancel();
      client.close();
    }
  }
}

export const hasLease = (node: NodeSummary): boolean => node.state === "ready" && node.leaseMs > 0;

/**
 * Makes this API the one that the CLI finds by itself, unless it finds another one that is
 * alive. Returns false in that case.
 */
export async function announce(address: string): Promise<boolean> {
  const other = announced();
  if (other !== undefined && other !== address) {
    // An address on the network is not from `godwit dev`. It is left alone, because whoever
    // wrote it had a reason.
    for (const one of other.split(","))
      if (!one.startsWith("unix:") || (await isListening(one.slice("unix:".length)))) return false;
  }
  mkdirSync(dirname(ADDRESS_FILE), { recursive: true, mode: 0o755 });
  const draft = `${ADDRESS_FILE}.${process.pid}`;
  writeFileSync(draft, `${address}\n`, { mode: 0o644 });
  renameSync(draft, ADDRESS_FILE);
  return true;
}

/** Removes the announcement if it names this API. */
export function withdraw(address: string): boolean {
  if (announced() !== address) return false;
  rmSync(ADDRESS_FILE, { force: true });
  return true;
}

/** Returns the API that the CLI finds by itself. */
export function announced(): string | undefined {
  return orUndefined(() => readFileSync(ADDRESS_FILE, "utf8").trim());
}
