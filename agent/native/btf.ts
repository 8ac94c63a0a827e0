/** Finds the members of the kernel's structures, with agent/c/kernel/btf.h. */

import { accessSync } from "node:fs";

import { bulkFunction } from "./bulk-library.ts";

const findPlace = bulkFunction(
  "int godwit_place_of(const uint8_t *structure, const uint8_t *path, void *into)",
);
const forget = bulkFunction("void godwit_forget_types()");

/** A member's offset and width, in bits. */
type Place = readonly [bit: number, width: number];

/** Decodes some members from a copy of a structure's first `bytes`. */
export interface Layout<Name extends string> {
  readonly bytes: number;
  decode(copy: Buffer): Structure<Name>;
}
export interface Structure<Name extends string> {
  /** Returns an unsigned member of up to 32 bits, which may be a bit field. */
  number(name: Name): number;
  word(name: Name): bigint;
  bytes(name: Name): Buffer;
}

/** The kernel's description of its types stays in memory until this is disposed. Only the main thread may use it. */
export class KernelTypes implements Disposable {
  /**
   * Returns the offset of a member in bytes. It may be inside an anonymous struct or union.
   * @throws when the kernel has no BTF, or no such member.
   */
  offsetOf(structure: string, member: string): bigint {
    return BigInt(this.#placeOf(structure, member)[0] >> 3);
  }

  /** @param paths each leads to a member, also through named ones, as in "rx_opt.sack_ok" */
  layoutOf<Name extends string>(structure: string, paths: Readonly<Record<Name, string>>): Layout<Name> {
    const found = Object.entries<string>(paths).map(
      ([name, path]) => [name, this.#placeOf(structure, path)] as const,
    );
    const places = Object.fromEntries(found) as Record<Name, Place>;
    const endOf = ([bit, width]: Place): number => Math.ceil((bit + width) / 8);
    return {
      bytes: Math.max(...found.map(([, place]) => endOf(place))),
      decode(copy) {
        const bytes = (name: Name): Buffer => copy.subarray(places[name][0] >> 3, endOf(places[name]));
        const number = (name: Name): number => {
          const [[bit, width], held] = [places[name], bytes(name)];
          return Math.floor(held.readUIntLE(0, held.byteLength) / 2 ** (bit % 8)) % 2 ** width;
        };
        return { bytes, number, word: (name) => bytes(name).readBigUInt64LE() };
      },
    };
  }

  #placeOf(structure: string, path: string): Place {
    const place = new Int32Array(2);
    if (findPlace.now(Buffer.from(`${structure}\0`), Buffer.from(`${path}\0`), place) !== 0)
      return [place[0] ?? 0, place[1] ?? 0];
    accessSync("/sys/kernel/btf/vmlinux");
    throw new Error(`the kernel has no ${structure}.${path}`);
  }

  [Symbol.dispose](): void {
    forget.now();
  }
}
