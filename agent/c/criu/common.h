/* Nearly every correction and shortcut needs these headers and helpers. */
#pragma once

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "layout.h"
#include "next.h"
#include "private.h"
#include "report.h"
#include "scan.h"

struct clone_args;

/* Returns zeroed memory that all processes of a restore share. Call this before CRIU forks. */
static inline void *shared_zeros(size_t bytes)
{
	void *memory = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (memory == MAP_FAILED)
		give_up("this host has too little free memory");
	return memory;
}

static inline void lock(int *is_locked)
{
	while (__atomic_exchange_n(is_locked, 1, __ATOMIC_ACQUIRE))
		usleep(100);
}

static inline void unlock(int *is_locked)
{
	__atomic_store_n(is_locked, 0, __ATOMIC_RELEASE);
}
