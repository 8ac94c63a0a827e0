/*
 * A process that CRIU restores fills its private memory in a temporary area, and then forks its children. A child that
 * runs another program unmaps all of that again. Here such a child gets an empty mapping in that area instead.
 */
#define _GNU_SOURCE
#include <linux/sched.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "shortcuts.h"

/* These are the processes of the dump, and the ids of their programs' files. */
static struct process {
	pid_t pid;
	uint32_t program;
} *processes;
static size_t count;

struct place {
	char *start;
	size_t bytes;
};

static struct place last_reserved, provisional;
static pid_t owner;

void note_program(pid_t pid, uint32_t program)
{
	if ((processes = reallocarray(processes, count + 1, sizeof(*processes))) == NULL)
		abort();
	processes[count++] = (struct process){ pid, program };
}

static uint32_t program_of(pid_t pid)
{
	for (size_t at = 0; at < count; at += 1)
		if (processes[at].pid == pid)
			return processes[at].program;
	return 0;
}

void note_reserved(void *start, size_t bytes)
{
	last_reserved = (struct place){ start, bytes };
}

/* A process opens its pagemap file right after it has reserved the temporary area. */
void note_own_pagemap(void)
{
	if (count == 0 || last_reserved.bytes == 0)
		return;
	provisional = last_reserved;
	last_reserved.bytes = 0;
	owner = getpid();
}

/* CRIU unmaps the unused end of the temporary area. */
void note_unmapped(void *start)
{
	const size_t kept = (uintptr_t)start - (uintptr_t)provisional.start;
	if (kept < provisional.bytes)
		provisional.bytes = kept;
}

/* Skips freeing seccomp filters: it causes copy-on-write faults, and each process drops its whole heap later anyway. */
int is_cheaper_to_keep(const void *message)
{
	/* A protobuf-c message begins with a pointer to its descriptor. */
	return is_on(FORKS) && message != NULL && *(const void *const *)message == criu.seccomp_entry__descriptor;
}

static int needs_nothing(const struct clone_args *child)
{
	if (provisional.bytes == 0 || owner != getpid() || child->set_tid_size != 1 || (child->flags & CLONE_VM) != 0 || !is_on(FORKS))
		return 0;
	const uint32_t program = program_of(*(const pid_t *)(uintptr_t)child->set_tid);
	return program != 0 && program != program_of(owner);
}

long fork_lightly(struct clone_args *child, size_t bytes)
{
	if (bytes < CLONE_ARGS_SIZE_VER1 || !needs_nothing(child))
		return NEXT(syscall)(SYS_clone3, child, bytes);
	madvise(provisional.start, provisional.bytes, MADV_DONTFORK);
	const long pid = NEXT(syscall)(SYS_clone3, child, bytes);
	if (pid == 0 ? mmap(provisional.start, provisional.bytes, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED, -1, 0) == MAP_FAILED
	             : madvise(provisional.start, provisional.bytes, MADV_DOFORK) != 0)
		abort();
	return pid;
}
