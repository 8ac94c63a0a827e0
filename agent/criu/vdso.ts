/**
 * Reads the vDSO, the kernel's library in every process, and completes CRIU's handling of it. On a kernel with another
 * vDSO, CRIU keeps the old one as ordinary memory with zeros for its data, and makes most of its functions jump to the
 * new one. It leaves out getrandom, which then asks the kernel by itself, and clock_getres, which would answer 0.
 */

import { hash } from "node:crypto";
import { closeSync, openSync, readFileSync, readSync, writeSync } from "node:fs";

import { GodwitError } from "../../shared/error.ts";
import type { Platform } from "../../proto/gen/godwit/v1/spec.ts";
import { readMappings } from "../memory/mappings.ts";

/** The functions that CRIU knows in a 64-bit vDSO (criu/arch/x86/include/asm/vdso.h). */
const REDIRECTED = ["__vdso_clock_gettime", "__vdso_getcpu", "__vdso_gettimeofday", "__vdso_time"];
/** mov $SYS_clock_getres, %eax; syscall; ret */
const ASK_KERNEL = Buffer.from("b8e50000000f05c3", "hex");
/** movabs $ADDRESS, %rax; jmp *%rax */
const JUMP = /^48b8.{16}ffe0$/;
const JUMP_BYTES = 12;
const MAX_BYTES = 16 * 1024;
const AT_SYSINFO_EHDR = 33n;
const ELF64_MAGIC = "7f454c4602";
const SECTION_BYTES = 64;
const SYMBOL_BYTES = 24;
const SHT_DYNSYM = 11;
const STT_FUNC = 2;

type Functions = ReadonlyMap<string, { readonly offset: number; readonly bytes: number }>;

/** Lists the functions of a vDSO, or none if the bytes are something else. Pure. */
export function functionsIn(elf: Buffer): Functions {
  if (elf.toString("hex", 0, ELF64_MAGIC.length / 2) !== ELF64_MAGIC) return new Map();
  try {
    const section = (index: number): Buffer => elf.subarray(elf.readUInt32LE(40) + index * SECTION_BYTES);
    const contentOf = (header: Buffer): Buffer =>
      elf.subarray(header.readUInt32LE(24)).subarray(0, header.readUInt32LE(32));
    let index = 0;
    while (section(index).readUInt32LE(4) !== SHT_DYNSYM) index += 1;
    const [symbols, names] = [contentOf(section(index)), contentOf(section(section(index).readUInt32LE(40)))];
    const found = new Map<string, { offset: number; bytes: number }>();
    for (let at = 0; at < symbols.length; at += SYMBOL_BYTES) {
      if ((symbols.readUInt8(at + 4) & 0xf) !== STT_FUNC) continue;
      const start = symbols.readUInt32LE(at);
      const name = names.toString("latin1", start, names.indexOf(0, start));
      found.set(name, { offset: symbols.readUInt32LE(at + 8), bytes: symbols.readUInt32LE(at + 16) });
    }
    return found;
  } catch (error) {
    // A container may have put anything in its vDSO's place.
    if (error instanceof RangeError) return new Map();
    throw error;
  }
}

/** Opens the vDSO with which a process has started. It is empty if the process has none. */
function openVdso(pid: number, flags: "r" | "r+") {
  const vector = readFileSync(`/proc/${pid}/auxv`);
  let start = 0n;
  for (let at = 0; at + 16 <= vector.length; at += 16)
    if (vector.readBigUInt64LE(at) === AT_SYSINFO_EHDR) start = vector.readBigUInt64LE(at + 8);
  const memory = openSync(`/proc/${pid}/mem`, flags);
  const buffer = Buffer.alloc(MAX_BYTES);
  let length = 0;
  try {
    length = readSync(memory, buffer, 0, MAX_BYTES, start);
  } catch {
    // Nothing is mapped there.
  }
  const elf = buffer.subarray(0, length);
  return {
    elf,
    functions: functionsIn(elf),
    write: (offset: number, bytes: Buffer): void =>
      void writeSync(memory, bytes, 0, bytes.length, Number(start) + offset),
    [Symbol.dispose]: (): void => closeSync(memory),
  };
}

const digestOf = (value: unknown): string => hash("sha256", JSON.stringify(value)).slice(0, 16);

/** Describes this kernel's vDSO. */
export function describeVdso(): Pick<Platform, "vdsoFunctions" | "vdsoOutline"> {
  using vdso = openVdso(process.pid, "r");
  const parts = [...readMappings(process.pid)].flat().filter(({ name }) => /^\[v(dso|var)/.test(name));
  const bytesOf = (kind: string): number =>
    parts.reduce((sum, { end, name, start }) => sum + (name.startsWith(kind) ? end - start : 0), 0);
  const offsets = REDIRECTED.map((name) => vdso.functions.get(name)?.offset);
  return {
    vdsoOutline: digestOf([bytesOf("[vdso"), bytesOf("[vvar"), parts[0]?.name, offsets]),
    vdsoFunctions: digestOf([...vdso.functions].toSorted(([a], [b]) => (a < b ? -1 : 1))),
  };
}

/** Returns whether CRIU has redirected the process's vDSO. */
function redirectRest(pid: number): boolean {
  using vdso = openVdso(pid, "r+");
  const { offset: known } = vdso.functions.get("__vdso_clock_gettime") ?? {};
  if (known === undefined || !JUMP.test(vdso.elf.toString("hex", known, known + JUMP_BYTES))) return false;
  const { offset } = vdso.functions.get("__vdso_clock_getres") ?? {};
  if (offset !== undefined) vdso.write(offset, ASK_KERNEL);
  return true;
}

/**
 * Makes clock_getres a real system call in the restored processes whose vDSO CRIU has redirected. They must not run
 * yet.
 *
 * @param isSameKernel whether the source has this host's vDSO. Then only processes that changed kernels earlier are
 * redirected. The init process is the oldest, so the others are checked only if it is redirected.
 */
export function completeVdsos(initPid: number, pids: readonly number[], isSameKernel: boolean): void {
  const complete = (pid: number): boolean => {
    try {
      return redirectRest(pid);
    } catch (cause) {
      // A process that has ended has no memory.
      if (["ESRCH", "ENOENT"].includes((cause as NodeJS.ErrnoException).code ?? "")) return false;
      throw new GodwitError("internal", `could not adapt the vDSO of process ${pid} to this kernel`, {
        cause,
      });
    }
  };
  if (!complete(initPid) && isSameKernel) return;
  for (const pid of pids) if (pid !== initPid) complete(pid);
}
