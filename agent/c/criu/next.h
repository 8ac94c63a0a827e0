#pragma once

#include <dlfcn.h>
#include <stddef.h>

/* This is the function that CRIU would have called without this library. calls.c has the ones that it calls instead. */
#define NEXT(name) \
	({ \
		static __typeof__(name) *next; \
		if (next == NULL) \
			next = dlsym(RTLD_NEXT, #name); \
		next; \
	})
