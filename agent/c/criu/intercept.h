/*
 * The libraries in this folder are preloaded into CRIU. One intercepts a call of libc by defining a function of that name,
 * and passes the call on with NEXT. Within one library, only one file can do that for each name; it then calls the others.
 */
#pragma once
#include <dlfcn.h>
#include <stdarg.h>

/* This is the function that would have been called without this library. */
#define NEXT(name)                                      \
	({                                              \
		static __typeof__(name) *next;          \
		if (next == NULL)                       \
			next = dlsym(RTLD_NEXT, #name); \
		next;                                   \
	})

/* Declares the arguments of syscall(2) as an array. The caller's registers and stack hold six words in any case (System V ABI). */
#define SYSCALL_ARGUMENTS(words, number)            \
	long words[6];                              \
	va_list arguments;                          \
	va_start(arguments, number);                \
	for (int i = 0; i < 6; i += 1)              \
		words[i] = va_arg(arguments, long); \
	va_end(arguments)
