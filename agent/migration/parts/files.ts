/** A container's writable layer, and its file systems in memory. */

import type { Amounts } from "../../model/forecast.ts";
import { walkLayer } from "../../runtime/layer/scan.ts";
import { FilesCopy } from "../files/files-copy.ts";
import { baseOf, type Copy } from "../source/copy-job.ts";
import type { Freeze } from "../source/freeze.ts";
import type { Described, Part, Subject } from "./part.ts";

export class Files implements Part {
  readonly trees: FilesCopy;
  readonly #copy: Copy;
  #hasBegun = false;

  private constructor(copy: Copy) {
    this.#copy = copy;
    this.trees = copy.afterwards.use(new FilesCopy(copy, copy.writer, baseOf(copy)));
  }

  static async estimate({ runtime, signal }: Subject): Promise<Amounts> {
    const found = { files: 0, filesystemBytes: 0 };
    for await (const { heldBytes } of walkLayer(Buffer.from(runtime.paths.upper), signal)) {
      found.files += 1;
      found.filesystemBytes += heldBytes;
    }
    return found;
  }

  static open(copy: Copy): Files {
    return new Files(copy);
  }

  async copy(): Promise<void> {
    const { purpose, sender, signal } = this.#copy;
    if (!this.#hasBegun) await this.trees.sendAll(signal);
    // A checkpoint would have to store each pass.
    else if (purpose.kind === "move") await this.trees.catchUp(() => sender.drain(), signal);
    this.#hasBegun = true;
  }

  async finish({ dumped, inTurn, seized }: Freeze): Promise<Described> {
    await seized;
    await inTurn(this.trees.beginLast(this.#copy.signal));
    await dumped;
    await inTurn(() => this.trees.sendChange(this.#copy.signal));
    return {};
  }
}
