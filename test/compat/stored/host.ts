/** Describes what the agent of one source tree finds in a host's folders. */

import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { cp, mkdir, mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { NatsConnection } from "@nats-io/transport-node";
import type { AgentConfig } from "../../../agent/config.ts";
import { HeldMemory } from "../../../agent/migration/held-memory/held-memory.ts";
import { unmountBelow } from "../../../agent/native/remove-tree.ts";
import { portrait } from "../../../agent/runtime/layer/testing/tree.ts";
import type { Cluster } from "../../../scheduler/state/cluster.ts";
import { silent } from "../../../scheduler/testing/sample.ts";
import { NatsServer } from "../../support/nats-server.ts";
import { importFrom } from "../tree.ts";

const signal = new AbortController().signal;

/** Runs `use` with a nats-server that has a copy of the folder. */
export async function withStore<T>(store: string, use: (nats: NatsServer) => Promise<T>): Promise<T> {
  await using nats = await NatsServer.start();
  await nats.kill();
  const own = join(nats.folder, "store");
  await rm(own, { recursive: true });
  await cp(store, own, { recursive: true, preserveTimestamps: true });
  await nats.launch();
  return await use(nats);
}

/** Returns the cluster as the tree's scheduler reads it from the snapshots and the log. */
export async function clusterOf(tree: string, store: string): Promise<Cluster> {
  type Open = typeof import("../../../scheduler/log/open.ts");
  type Read = typeof import("../../../scheduler/log/read-entries.ts");
  const { openLog } = await importFrom<Open>(tree, "scheduler/log/open.ts");
  const { readEntries } = await importFrom<Read>(tree, "scheduler/log/read-entries.ts");
  return await withStore(store, async (nats) => {
    const connection = await nats.connect();
    try {
      const terms = { replicas: 1, writer: "compat", logger: silent, settings: nats.settings };
      const opened = await openLog(connection, terms);
      await using _ = opened.events;
      const { last } = await opened.log.bounds();
      for await (const entry of readEntries(opened.log, opened.replica.sequence + 1, last))
        opened.replica.apply(entry);
      return opened.replica.cluster;
    } finally {
      await connection.close();
    }
  });
}

export const stateOf = async (tree: string, store: string): Promise<Cluster["state"]> =>
  (await clusterOf(tree, store)).state;

/** Migrates a host's folders as the tree's agent does when it starts. Trees up to 0.4 have no migrations. */
export async function migrateHost(tree: string, folder: string): Promise<void> {
  type Migrate = typeof import("../../../agent/migrate/data-folder.ts");
  const path = "agent/migrate/data-folder.ts";
  if (!existsSync(join(tree, path))) return;
  const { migrateDataFolder } = await importFrom<Migrate>(tree, path);
  const config = { stateDir: join(folder, "state"), dataDir: join(folder, "data") } as AgentConfig;
  await migrateDataFolder(config, silent, signal);
}

/**
 * Describes a host.
 * @param folder Contains the host's agent.json, "state" and "data".
 * @param state Has the keys of its checkpoints.
 */
export async function hostOf(tree: string, folder: string, state: Cluster["state"]): Promise<object> {
  type Config = typeof import("../../../agent/config.ts");
  type Records = typeof import("../../../agent/runtime/container/record-store.ts");
  type Paths = typeof import("../../../agent/runtime/container/paths.ts");
  type Pack = typeof import("../../../agent/runtime/layer/pack.ts");
  type Apply = typeof import("../../../agent/runtime/layer/apply.ts");
  type Images = typeof import("../../../agent/runtime/image/mod.ts");
  type Chain = typeof import("../../../agent/checkpoints/chain.ts");
  type Identity = typeof import("../../../agent/stream/identity.ts");
  type Costs = typeof import("../../../agent/migration/forecast/cost-book.ts");
  type Quota = typeof import("../../../agent/disks/quota-disk.ts");
  const from = <T>(path: string): Promise<T> => importFrom<T>(tree, `agent/${path}`);
  const { readAgentConfig } = await from<Config>("config.ts");
  const { listContainers, readRecord } = await from<Records>("runtime/container/record-store.ts");
  const { containerPaths } = await from<Paths>("runtime/container/paths.ts");
  const { packLayer } = await from<Pack>("runtime/layer/pack.ts");
  const { applyLayer } = await from<Apply>("runtime/layer/apply.ts");
  const disks = existsSync(join(tree, "agent/disks")) ? "disks" : "runtime/limits";
  const { QuotaDisk } = await from<Quota>(`${disks}/quota-disk.ts`);
  const { openImageStore } = await from<Images>("runtime/image/mod.ts");
  const { readChain } = await from<Chain>("checkpoints/chain.ts");
  const { loadIdentity } = await from<Identity>("stream/identity.ts");
  const { CostBook } = await from<Costs>("migration/forecast/cost-book.ts");

  const config = {
    ...readAgentConfig(join(folder, "agent.json")),
    stateDir: join(folder, "state"),
    dataDir: join(folder, "data"),
  };
  const scratch = await mkdtemp(join(tmpdir(), "godwit-compat-"));
  try {
    const containers: { [name: string]: object } = {};
    for (const id of listContainers(config)) {
      const record = readRecord(config, id);
      if (record === undefined) continue;
      await new QuotaDisk(containerPaths(config, id).data, silent).mount();
      // Read the files like a move, which reads all of their attributes.
      const copy = join(scratch, id);
      await mkdir(copy);
      const frozen = { signal, tolerateVanished: false };
      await applyLayer(copy, packLayer(containerPaths(config, id).upper, "all", frozen), { signal });
      containers[record.spec.name] = { record, files: portrait(copy) };
    }

    const checkpoints: { [id: string]: object } = {};
    const kept = join(config.dataDir, "checkpoints");
    for (const id of (await readdir(kept))
      .sort()
      .flatMap((name) => /^(\w+)\.checkpoint$/.exec(name)?.[1] ?? [])) {
      const chain: { path: string; key: Uint8Array }[] = [];
      for (let at = id; at !== ""; at = state.checkpoints[at]?.baseId ?? "")
        chain.unshift({
          path: join(kept, `${at}.checkpoint`),
          key: state.checkpoints[at]?.key ?? Buffer.alloc(0),
        });
      const found: string[] = [];
      for await (const { body, header } of readChain(chain)) {
        const hash = createHash("sha256");
        for await (const bytes of body) hash.update(bytes);
        found.push(`${header.kind} ${header.name} ${header.length} ${hash.digest("hex")}`);
      }
      checkpoints[id] = found;
    }

    const images = await openImageStore({
      dir: join(config.dataDir, "images"),
      // A connection is only needed to fetch missing images.
      connection: undefined as unknown as NatsConnection,
      node: config.node,
      logger: silent,
    });
    await using held = await HeldMemory.open({ folder: join(config.dataDir, "held-memory"), logger: silent });
    return {
      containers,
      checkpoints,
      images: (await images.list()).sort(),
      // The key of held memory was lost with its agent, so nothing in it can be read. It must not cause an
      // error.
      heldMemory: Object.keys(containers).filter((name) => held.lend(name) !== undefined),
      streamKey: Buffer.from(loadIdentity(config.dataDir).publicKey).toString("hex"),
      costs: CostBook.open(join(config.dataDir, "move-costs.json"), silent).costs,
    };
  } finally {
    await unmountBelow(folder);
    await rm(scratch, { recursive: true });
  }
}
