/** Finds the members of the kernel's structures, with agent/c/kernel/btf.h. */

import { accessSync } from "node:fs";

import { bulkFunction } from "./bulk-library.ts";

const findOffset = bulkFunction("int godwit_offset_of(const uint8_t *structure, const uint8_t *member)");
const forget = bulkFunction("void godwit_forget_types()");

/** The kernel's description of its types stays in memory until this is disposed. Only the main thread may use it. */
export class KernelTypes implements Disposable {
  /**
   * Returns the offset of a member in bytes. It may be inside an anonymous struct or union.
   * @throws when the kernel has no BTF, or no such member.
   */
  offsetOf(structure: string, member: string): bigint {
    const offset = findOffset.now(Buffer.from(`${structure}\0`), Buffer.from(`${member}\0`));
    if (offset >= 0) return BigInt(offset);
    accessSync("/sys/kernel/btf/vmlinux");
    throw new Error(`the kernel has no ${structure}.${member}`);
  }

  [Symbol.dispose](): void {
    forget.now();
  }
}
