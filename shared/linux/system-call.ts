/** Makes system calls by number, and calls of C functions on other threads. */

import koffi from "koffi";

/**
 * syscall(2), for calls that have no function in the C library. Each argument after the number is preceded by
 * the name of its C type.
 */
export const syscall = koffi.load("libc.so.6").func("long syscall(long number, ...)");

/**
 * Calls a C function on a thread of libuv's pool. Use this instead of koffi's `async`, which holds no reference to the
 * arguments, so that a buffer can be freed while the thread uses it. Memory that is passed by its address, also inside a
 * buffer, is still the caller's to keep.
 */
export function callOnThread(
  declared: { async(...values: unknown[]): void },
  ...values: unknown[]
): Promise<{ readonly result: number; readonly errno: number }> {
  return new Promise((resolve, reject) => {
    declared.async(...values, (error: Error | null, result: number | bigint) => {
      // This reference keeps the arguments from being collected until now.
      values.length = 0;
      if (error === null) resolve({ result: Number(result), errno: koffi.errno() });
      else reject(error);
    });
  });
}
