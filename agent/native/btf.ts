/** Reads the layout of the kernel's structures from its own description of them (Documentation/bpf/btf.rst). Pure. */

const TYPE_BYTES = 12;
const MEMBER_BYTES = 12;
const STRUCT = 4;
const UNION = 5;
/** Bytes that follow a type, by its kind: for the type itself, and for each of its parts. */
const TRAILERS: Readonly<Record<number, readonly [own: number, part: number]>> = {
  1: [4, 0],
  3: [12, 0],
  4: [0, 12],
  5: [0, 12],
  6: [0, 8],
  13: [0, 8],
  14: [4, 0],
  15: [0, 12],
  17: [4, 0],
  19: [0, 12],
};

export class KernelTypes {
  readonly #bytes: Buffer;
  readonly #namesAt: number;
  /** Position of each type, by its id. Id 0 is void. */
  readonly #places = [0];

  /** @param bytes the content of /sys/kernel/btf/vmlinux */
  constructor(bytes: Buffer) {
    const headerBytes = bytes.readUInt32LE(4);
    const start = headerBytes + bytes.readUInt32LE(8);
    this.#bytes = bytes;
    this.#namesAt = headerBytes + bytes.readUInt32LE(16);
    for (let at = start; at < start + bytes.readUInt32LE(12);) {
      this.#places.push(at);
      const [own, part] = TRAILERS[this.#kindAt(at)] ?? [0, 0];
      at += TYPE_BYTES + own + part * this.#partsAt(at);
    }
  }

  /**
   * Returns the offset of a member in bytes. It may lie in a member without a name.
   * @throws when the kernel has no such member.
   */
  offsetOf(structure: string, member: string): bigint {
    const type = this.#places.findIndex(
      (at, id) => id > 0 && this.#kindAt(at) === STRUCT && this.#isNamed(at, structure),
    );
    const offset = this.#find(type, member);
    if (offset === undefined) throw new Error(`the kernel has no ${structure}.${member}`);
    return BigInt(offset);
  }

  #find(type: number, member: string): number | undefined {
    const at = this.#places[type];
    if (at === undefined || ![STRUCT, UNION].includes(this.#kindAt(at))) return undefined;
    for (let index = 0; index < this.#partsAt(at); index += 1) {
      const part = at + TYPE_BYTES + index * MEMBER_BYTES;
      const offset = (this.#bytes.readUInt32LE(part + 8) & 0xff_ffff) / 8;
      if (this.#isNamed(part, member)) return offset;
      const within = this.#isNamed(part, "")
        ? this.#find(this.#bytes.readUInt32LE(part + 4), member)
        : undefined;
      if (within !== undefined) return offset + within;
    }
    return undefined;
  }

  #isNamed(at: number, name: string): boolean {
    const start = this.#namesAt + this.#bytes.readUInt32LE(at);
    return this.#bytes.toString("latin1", start, start + name.length + 1) === `${name}\0`;
  }

  #kindAt(at: number): number {
    return this.#bytes.readUInt8(at + 7) & 0x7f;
  }

  #partsAt(at: number): number {
    return this.#bytes.readUInt32LE(at + 4) & 0xff_ffff;
  }
}
