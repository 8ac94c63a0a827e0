/** A container's writable layer, and its file systems in memory. */

import { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { type Amounts, sumOf } from "../../model/forecast.ts";
import { findWriters } from "../../runtime/layer/writers.ts";
import { estimateTree } from "../files/estimate.ts";
import { FilesCopy } from "../files/files-copy.ts";
import { treesOf } from "../files/trees.ts";
import { baseOf, type Copy } from "../copy/copy-job.ts";
import type { Frozen, Part, Subject } from "./part.ts";

export class Files implements Part {
  readonly trees: FilesCopy;
  readonly #copy: Copy;
  #hasBegun = false;

  private constructor(copy: Copy) {
    this.#copy = copy;
    const trees = treesOf(copy.record.spec, copy.runtime.paths).filter(
      ({ isInMemory }) => isInMemory === true || copy.purpose.kind !== "sleep",
    );
    this.trees = copy.afterwards.use(new FilesCopy(copy, trees, copy.writer, baseOf(copy)));
  }

  static async estimate({ runtime, signal, spec }: Subject): Promise<Amounts> {
    const writers = await findWriters(runtime.cgroup.processes());
    const found: Amounts[] = [];
    for (const tree of treesOf(spec ?? ContainerSpec.create(), runtime.paths))
      found.push(await estimateTree(tree, writers, signal));
    return sumOf(found);
  }

  static open(copy: Copy): Files {
    return new Files(copy);
  }

  async copy(): Promise<void> {
    const { purpose, sender, signal } = this.#copy;
    if (!this.#hasBegun) await this.trees.sendAll(signal);
    // A checkpoint makes no catch-up passes, because it would have to store each one.
    else if (purpose.kind === "move") await this.trees.catchUp(() => sender.drain(), signal);
    this.#hasBegun = true;
  }

  sendLast({ crowd, inTurn }: Frozen): Promise<void> {
    this.trees.known = crowd;
    return inTurn(this.trees.beginLast(this.#copy.signal));
  }

  sendChangesOfCriu({ inTurn }: Frozen): Promise<void> {
    return inTurn(() => this.trees.sendChange(this.#copy.signal));
  }
}
