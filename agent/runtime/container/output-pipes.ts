/** Makes the pipes between a container and the shim. */

import { closeSync, fchownSync } from "node:fs";

import { isIsolated } from "../../../proto/contract/isolation.ts";
import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { rootIdOf } from "../../model/user-ids.ts";
import { openPipe } from "../../native/sockets.ts";

/**
 * Pipes that carry a container's output to the shim. Disposing closes all ends, except the reading ends if
 * `takeReaders` has returned them.
 */
export class OutputPipes implements Disposable {
  readonly writeStdout: number;
  readonly writeStderr: number;
  #readers: readonly [stdout: number, stderr: number] | undefined;

  constructor(spec?: ContainerSpec) {
    const [readStdout, writeStdout] = openPipe();
    const [readStderr, writeStderr] = openPipe();
    this.writeStdout = writeStdout;
    this.writeStderr = writeStderr;
    this.#readers = [readStdout, readStderr];
    // In a user namespace, runc can pass on only pipes whose owner is mapped in that namespace.
    if (spec !== undefined && isIsolated(spec)) this.giveTo(rootIdOf(spec), rootIdOf(spec));
  }

  /** Lets this user open /dev/stdout and /dev/stderr. runc does so for the user that it starts a command as. */
  giveTo(uid: number, gid = -1): void {
    for (const descriptor of [this.writeStdout, this.writeStderr]) fchownSync(descriptor, uid, gid);
  }

  /** Returns the reading ends. The caller closes them. */
  takeReaders(): readonly [stdout: number, stderr: number] {
    const readers = this.#readers;
    if (readers === undefined) throw new TypeError("the reading ends have been taken");
    this.#readers = undefined;
    return readers;
  }

  [Symbol.dispose](): void {
    for (const descriptor of [this.writeStdout, this.writeStderr, ...(this.#readers ?? [])])
      closeSync(descriptor);
    this.#readers = undefined;
  }
}
