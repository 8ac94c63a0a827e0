/*
 * Gives CRIU the segments of shared memory that the agent has filled, in place of empty ones. This file is a part of the
 * library of corrections.c.
 *
 * A line "segment PID FD" of the plan says where the agent has one open. In the dump, its name is FD with 250 digits. The
 * kernel refuses so long a name, so no other segment has one, and a restore without this code fails.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#define NAME_LENGTH 250

/* CRIU keeps the descriptors that it inherits where all of its processes can get them. Call this before it stores them. */
void inherit_segment(pid_t agent, int descriptor)
{
	int (*add)(int, char *) = dlsym(RTLD_DEFAULT, "inherit_fd_add");
	char name[NAME_LENGTH + 1];
	int process = syscall(SYS_pidfd_open, agent, 0), segment = syscall(SYS_pidfd_getfd, process, descriptor, 0);
	snprintf(name, sizeof(name), "%0*d", NAME_LENGTH, descriptor);
	if (add != NULL && segment >= 0)
		add(segment, name);
	close(process);
}

int memfd_create(const char *name, unsigned int flags)
{
	/* CRIU tries the call without a name. */
	int is_filled = name != NULL && strlen(name) == NAME_LENGTH;
	int (*find)(const char *) = is_filled ? dlsym(RTLD_DEFAULT, "inherit_fd_lookup_id") : NULL;
	if (find == NULL)
		return syscall(SYS_memfd_create, name, flags);
	errno = ENOENT;
	return find(name);
}
