/** Describes what one source tree finds in the sealed files of a host's sleepers. `npm run test:long -- upgrade` wakes some. */

import { createHash } from "node:crypto";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import type { SealedFile } from "../../../agent/checkpoints/sealed-file.ts";
import { readAgentConfig } from "../../../agent/config.ts";
import { PAGE_BYTES } from "../../../agent/model/page-size.ts";
import { DesiredAllocation } from "../../../proto/gen/godwit/v1/agent.ts";
import type { Cluster } from "../../../scheduler/state/cluster.ts";
import { importFrom } from "../tree.ts";

const digestOf = (bytes: Uint8Array): string => createHash("sha256").update(bytes).digest("hex");

/** The keys are those that the tree's scheduler would send to the host. */
export async function sleepersOf(tree: string, folder: string, cluster: Cluster): Promise<object> {
  type Orders = typeof import("../../../scheduler/plan/sleep-orders.ts");
  type Store = typeof import("../../../agent/runtime/container/record-store.ts");
  type Model = typeof import("../../../agent/model/record.ts");
  type Paths = typeof import("../../../agent/runtime/container/paths.ts");
  type Files = typeof import("../../../agent/sleep/sleep-files.ts");
  type Slots = typeof import("../../../agent/sleep/slot-index.ts");
  type Sealed = typeof import("../../../agent/checkpoints/sealed-file.ts");
  type Pages = typeof import("../../../agent/pager/sealed-pages.ts");
  type Records = typeof import("../../../agent/stream/records.ts");
  const from = <T>(path: string): Promise<T> => importFrom<T>(tree, `agent/${path}`);
  const { withSleepOrder } = await importFrom<Orders>(tree, "scheduler/plan/sleep-orders.ts");
  const { listContainers, readRecord } = await from<Store>("runtime/container/record-store.ts");
  const { sleepOf } = await from<Model>("model/record.ts");
  const { containerPaths } = await from<Paths>("runtime/container/paths.ts");
  const { sleepFilesOf } = await from<Files>("sleep/sleep-files.ts");
  const { decodeSlotIndex, indexOfSlots } = await from<Slots>("sleep/slot-index.ts");
  const { readSealedFile } = await from<Sealed>("checkpoints/sealed-file.ts");
  const { SealedPages } = await from<Pages>("pager/sealed-pages.ts");
  const { readRecords } = await from<Records>("stream/records.ts");
  async function* contentOf(file: SealedFile): AsyncGenerator<Uint8Array> {
    for await (const bytes of readSealedFile(file)) yield Buffer.from(bytes);
  }

  const config = {
    ...readAgentConfig(join(folder, "agent.json")),
    stateDir: join(folder, "state"),
    dataDir: join(folder, "data"),
  };
  const found: { [name: string]: object } = {};
  for (const id of listContainers(config)) {
    const [sleep, container] = [sleepOf(readRecord(config, id)?.status), cluster.state.containers[id]];
    if (sleep === undefined || container === undefined) continue;
    const order = withSleepOrder(cluster, container, DesiredAllocation.create());
    const files = sleepFilesOf(
      containerPaths(config, id).sleep,
      order.sleep?.key ?? Buffer.alloc(0),
      sleep.id,
    );
    const stream: string[] = [];
    for await (const { body, header } of readRecords(contentOf(files.stream)))
      stream.push(`${header.kind} ${header.name} ${header.length} ${digestOf(await buffer(body))}`);
    using sealed = new SealedPages(files.pages);
    const memory = [...decodeSlotIndex(await buffer(contentOf(files.index)))].map(([space, saved]) => {
      const pieces = Array.from(indexOfSlots([saved]).locateAll(saved.runs), ({ offset, pages }) => {
        const piece = Buffer.alloc(pages * PAGE_BYTES);
        sealed.read(offset, piece);
        return piece;
      });
      return { space, runs: saved.runs, digest: digestOf(Buffer.concat(pieces)) };
    });
    found[container.spec?.name ?? id] = { stream, memory };
  }
  return found;
}
