/** Reads this host's containers, volumes and cluster state from its agent's files. The agent need not run. */

import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { networkInterfaces } from "node:os";

import { LeaseFile, PeersFile } from "../fence/lease-file.ts";
import { encodeRecord } from "../model/record.ts";
import { listContainers, readRecord } from "../runtime/container/record-store.ts";
import { directoryPath } from "../runtime/network/directory-file.ts";
import { BRIDGE } from "../runtime/network/names.ts";
import { incarnationOf } from "../supervisor/node/incarnation.ts";
import { readNotes } from "../volumes/volume-folders.ts";
import type { VolumeNotes } from "../volumes/volume-notes.ts";
import { isId } from "../../proto/contract/ids.ts";
import type { AgentConfig } from "../config.ts";

export interface Inventory {
  readonly incarnation: string;
  /** The node's address on the containers' network. Undefined means that it has had no orders since it booted. */
  readonly nodeAddress: string | undefined;
  readonly leaderEpoch: number;
  readonly voters: { readonly version: number; readonly nodes: readonly string[] } | undefined;
  readonly peers: readonly { readonly name: string; readonly address: string }[];
  /** Addresses of the control machines. */
  readonly controlHosts: readonly string[];
  /** See `encodeRecord`. */
  readonly records: readonly string[];
  readonly volumes: readonly (VolumeNotes & { readonly id: string })[];
  /** A DirectoryPage in base64, and when it was written. */
  readonly directory: { readonly page: string; readonly atMs: number } | undefined;
}

export function takeInventory(config: AgentConfig, controlHosts: readonly string[]): Inventory {
  const { dataDir, stateDir } = config;
  const [volumes, directory] = [`${dataDir}/volumes`, directoryPath(stateDir)];
  const lease = new LeaseFile(stateDir).read()?.memory;
  return {
    incarnation: incarnationOf(stateDir),
    nodeAddress: networkInterfaces()[BRIDGE]?.find(({ family }) => family === "IPv4")?.cidr ?? undefined,
    leaderEpoch: lease?.leaderEpoch ?? 0,
    voters: lease?.voters,
    peers: new PeersFile(stateDir).read().map(({ address, node }) => ({ name: node, address })),
    controlHosts,
    records: listContainers(config)
      .flatMap((id) => readRecord(config, id) ?? [])
      .map(encodeRecord),
    volumes: (existsSync(volumes) ? readdirSync(volumes) : []).filter(isId).flatMap((id) => {
      const notes = readNotes(`${volumes}/${id}`);
      return notes === undefined || notes.unlistedAtMs !== undefined ? [] : { ...notes, id };
    }),
    // A power cut can leave this file empty, which must not be taken for an empty cluster.
    directory: statSync(directory, { throwIfNoEntry: false })?.size
      ? { page: readFileSync(directory, "base64"), atMs: statSync(directory).mtimeMs }
      : undefined,
  };
}

/** This also counts containers whose record cannot be read. */
export const countContainers = (config: AgentConfig): number => listContainers(config).length;
