/** A container's volumes, sent as differences between volume snapshots or as images, and its shared storage, which is not copied. */

import { existsSync } from "node:fs";

import { GodwitError } from "../../../shared/error.ts";
import { isVolume } from "../../../proto/contract/volumes.ts";
import { noteOtherNames } from "../../criu/dump-files/other-names.ts";
import { type Amounts, sumOf } from "../../model/forecast.ts";
import type { Stage } from "../../volumes/gathering.ts";
import { OutgoingVolumes } from "../../volumes/moving-volumes.ts";
import { findOtherNames } from "../../volumes/other-names.ts";
import { lockOnStorage } from "../../volumes/shared-storage.ts";
import { filesInVolume } from "../files/estimate.ts";
import { shareOfImage } from "../forecast/file-sample.ts";
import { refuseSharedState } from "../preflight/shared-state.ts";
import type { Copy } from "../copy/copy-job.ts";
import type { Frozen, Part, Subject } from "./part.ts";

export class Volumes implements Part {
  readonly #copy: Copy;
  readonly #volumes: OutgoingVolumes;
  #hasBegun = false;

  private constructor(copy: Copy, volumes: OutgoingVolumes) {
    this.#copy = copy;
    this.#volumes = volumes;
  }

  static async estimate({
    host,
    signal,
    spec,
    to,
  }: Pick<Subject, "host" | "signal" | "spec" | "to">): Promise<Amounts> {
    const found: Amounts[] = [{ volumes: spec?.volumes.filter(isVolume).length ?? 0 }];
    for (const volume of host.volumes.usedBy(spec)) {
      const filesystemBytes = volume.usedBytes() ?? 0;
      if (volume.order.replicaNode === to) {
        found.push({ replicatedBytes: filesystemBytes });
        continue;
      }
      const compressedFileBytes = filesystemBytes * (await shareOfImage(volume.disk.image, filesystemBytes));
      const files = await filesInVolume(volume.files.live, filesystemBytes, signal);
      const counted = volume.fileSystem === "xfs" ? { xfsFiles: files } : { btrfsFiles: files };
      found.push({ filesystemBytes, compressedFileBytes, ...counted });
    }
    return sumOf(found);
  }

  static async open(copy: Copy): Promise<Volumes> {
    const { spec } = copy.record;
    const record = { spec: copy.purpose.kind === "sleep" ? { ...spec, volumes: [] } : spec };
    return new Volumes(copy, await OutgoingVolumes.open({ ...copy, record }, copy.sender, copy.signal));
  }

  /** Bytes sent so far, before compression. */
  get bytes(): number {
    return this.#volumes.bytes;
  }

  async copy(): Promise<void> {
    await (this.#hasBegun ? this.#volumes.catchUp() : this.#volumes.sendAll());
    this.#hasBegun = true;
  }

  settle(): Promise<void> {
    return this.#volumes.prepareLast();
  }

  /** Waits until the containers that move with this one have all reached this stage. */
  meet(stage: Stage): Promise<void> {
    return this.#volumes.meet(stage);
  }

  /** CRIU notes the sizes of open files, so it must not begin while another container can still write. */
  async awaitAllFrozen(): Promise<void> {
    const { gathering } = this.#volumes;
    if (gathering === undefined) return;
    const { record, running, runtime } = this.#copy;
    await refuseSharedState(gathering, record.spec, running.init.pid, runtime.cgroup.processes());
    await this.meet("frozen");
  }

  /** Tells CRIU by which other names the removed open files on shared storage can be reached. */
  async nameRemovedFiles({ pids }: Frozen): Promise<void> {
    const { record, running, runtime } = this.#copy;
    noteOtherNames(runtime.paths.images, await findOtherNames(running.init.pid, pids, record.spec.volumes));
  }

  async refuseLocks({ pids }: Frozen): Promise<void> {
    const lock = await lockOnStorage(pids, this.#copy.record.spec.volumes);
    if (lock !== undefined) throw new GodwitError("refused", lock);
  }

  async sendLast({ inTurn }: Frozen): Promise<void> {
    await using round = await this.#volumes.beginLast();
    await inTurn(() => round.send());
  }

  async complete(frozen: Frozen): Promise<void> {
    const { record, runtime, signal } = this.#copy;
    // CRIU may have linked a deleted open file under a new name since `sendLast`. It records that in this file.
    const hasLinks = record.spec.volumes.length > 0 && existsSync(`${runtime.paths.images}/remap-fpath.img`);
    if ((await this.#volumes.haveNewLinks(hasLinks)) && this.bytes > 0) await this.sendLast(frozen);
    if (this.#volumes.hasImages) await frozen.inTurn(() => this.#volumes.endImages());
    await this.#volumes.hasSent(hasLinks);
    await runtime.storage.flush(record.spec, signal);
  }

  undo(): void {
    this.#volumes[Symbol.dispose]();
  }
}
