/*
 * The libraries in this folder are preloaded into CRIU. One intercepts a call of libc by defining a function of that name,
 * and passes the call on with NEXT. Within one library, only one file can do that for each name; it then calls the others.
 */
#pragma once
#include <dlfcn.h>

/* This is the function that would have been called without this library. */
#define NEXT(name)                                      \
	({                                              \
		static __typeof__(name) *next;          \
		if (next == NULL)                       \
			next = dlsym(RTLD_NEXT, #name); \
		next;                                   \
	})
