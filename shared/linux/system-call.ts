/** Access to system calls by number. */

import koffi from "koffi";

/**
 * syscall(2), for calls that have no function in the C library. Each argument after the number is preceded by
 * the name of its C type.
 */
export const syscall = koffi.load("libc.so.6").func("long syscall(long number, ...)");
