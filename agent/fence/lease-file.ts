/**
 * Files in the agent's state folder that keep the host's lease and the other hosts' addresses for the next agent.
 */

import { rm } from "node:fs/promises";

import { isName } from "../../proto/contract/ids.ts";
import { readIfExists } from "../../shared/files/missing.ts";
import { readBootId } from "../../shared/linux/proc.ts";
import type { LeaseMemory } from "./lease.ts";
import type { LeasePeer } from "./line.ts";
import { replaceFile } from "../../shared/files/replace-file.ts";

/**
 * Stores the promises that this host has made about other hosts' leases. `write` resolves after the fsync, since a
 * leader relies on them.
 */
export class LeaseFile {
  readonly #path: string;
  readonly #boot = readBootId();

  constructor(stateDir: string) {
    this.#path = `${stateDir}/lease.json`;
  }

  /** Returns undefined if the file is missing or damaged. A read error is thrown, because the file may hold a promise. */
  read(): { readonly memory: LeaseMemory; readonly isSameBoot: boolean } | undefined {
    const text = readIfExists(this.#path);
    if (text === undefined) return undefined;
    try {
      const { boot, memory } = JSON.parse(text) as Record<string, unknown>;
      return isMemory(memory) ? { memory, isSameBoot: boot === this.#boot } : undefined;
    } catch {
      return undefined;
    }
  }

  /** Deletes the file with an earlier agent's promises, which works even on a full disk. Returns false on failure. */
  async remove(): Promise<boolean> {
    try {
      await rm(this.#path, { force: true });
      return true;
    } catch {
      return false;
    }
  }

  async write(memory: LeaseMemory): Promise<void> {
    await replaceFile(this.#path, JSON.stringify({ boot: this.#boot, memory }), "synced");
  }
}

const isCount = (value: unknown): boolean => Number.isSafeInteger(value) && Number(value) >= 0;
const isNames = (value: unknown): boolean =>
  Array.isArray(value) && value.every((one) => typeof one === "string" && isName(one));

function isMemory(value: unknown): value is LeaseMemory {
  if (typeof value !== "object" || value === null) return false;
  const { leaderEpoch, leaseMs, voters, withheld } = value as Partial<LeaseMemory>;
  return (
    isCount(leaderEpoch) &&
    isCount(leaseMs) &&
    (voters === undefined || (isCount(voters.version) && isNames(voters.nodes))) &&
    (withheld === undefined ||
      (isCount(withheld.epoch) && isCount(withheld.version) && isNames(withheld.nodes)))
  );
}

/**
 * Caches the list of other hosts, for an agent that starts while no leader is reachable. It is not fsynced, because the
 * next orders list them again.
 */
export class PeersFile {
  readonly #path: string;

  constructor(stateDir: string) {
    this.#path = `${stateDir}/lease-peers.json`;
  }

  read(): LeasePeer[] {
    const text = readIfExists(this.#path) ?? "[]";
    try {
      const peers = JSON.parse(text) as (Omit<LeasePeer, "key"> & {
        key: string;
      })[];
      return peers.map(({ address, key, node, port }) => ({
        address,
        node,
        port,
        key: Buffer.from(key, "base64"),
      }));
    } catch {
      return []; // a power cut has damaged the file
    }
  }

  async write(peers: readonly LeasePeer[]): Promise<void> {
    const told = peers.map((peer) => ({ ...peer, key: Buffer.from(peer.key).toString("base64") }));
    await replaceFile(this.#path, JSON.stringify(told), "unsynced");
  }
}
