/** Calls the library that is built from agent/c/bulk, on this thread or on one of libuv's pool. */

import koffi from "koffi";

import { GodwitError } from "../../shared/error.ts";
import { callOnThread } from "../../shared/linux/system-call.ts";
import { toolsFolder } from "../../shared/programs/installed.ts";

const PATH = `${toolsFolder()}/lib/libgodwit-bulk.so`;

type Library = ReturnType<typeof koffi.load>;
let library: Library | undefined;

function load(): Library {
  try {
    return koffi.load(PATH);
  } catch (cause) {
    throw new GodwitError("unavailable", `${PATH} cannot be loaded: run deploy/setup.sh`, { cause });
  }
}

/** An array is passed as a pointer to its first element. */
export type BulkArgument = number | ArrayBufferView | null;

export interface BulkFunction {
  now(...values: BulkArgument[]): number;
  /** The arrays must not be touched before this settles. */
  onThread(...values: BulkArgument[]): Promise<number>;
}

/** Declares a function of the library, which is loaded at the first call of any such function. */
export function bulkFunction(prototype: string): BulkFunction {
  let declared: ReturnType<Library["func"]> | undefined;
  const find = () => (declared ??= (library ??= load()).func(prototype));
  return {
    now: (...values) => Number(find()(...values)),
    onThread: async (...values) => (await callOnThread(find(), ...values)).result,
  };
}
