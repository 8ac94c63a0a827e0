/*
 * Gives CRIU the segments of shared memory that the agent has filled, in place of empty ones. This file is a part of the
 * library of corrections.c.
 *
 * A line "segment PID FD" of the plan says where the agent has one open. In the dump, its name is FD with 250 digits. The
 * kernel refuses so long a name, so no other segment has one, and a restore without this code fails.
 *
 * System V segments belong to an IPC namespace. A line "ipc PID FD" names the one in which the agent has made them, and the
 * container gets that one. In the dump, such a segment has its id for a key, and huge pages of a size that no CPU has.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/shm.h>
#include <sys/syscall.h>
#include <unistd.h>

#define NAME_LENGTH 250
#define IPC_NAME "godwit-ipc"
#define FILLED (SHM_HUGETLB | 31 << 26)

/* Adds one of the agent's descriptors to CRIU's inherited ones. Call this before CRIU puts those in its fdstore. */
static void inherit(pid_t agent, int descriptor, char *name)
{
	int (*add)(int, char *) = dlsym(RTLD_DEFAULT, "inherit_fd_add");
	int process = syscall(SYS_pidfd_open, agent, 0), taken = syscall(SYS_pidfd_getfd, process, descriptor, 0);
	if (add != NULL && taken >= 0)
		add(taken, name);
	close(process);
}

static int inherited(const char *name)
{
	int (*find)(const char *) = dlsym(RTLD_DEFAULT, "inherit_fd_lookup_id");
	errno = ENOENT;
	return find == NULL ? -1 : find(name);
}

void inherit_segment(pid_t agent, int descriptor)
{
	char name[NAME_LENGTH + 1];
	snprintf(name, sizeof(name), "%0*d", NAME_LENGTH, descriptor);
	inherit(agent, descriptor, name);
}

void inherit_ipc(pid_t agent, int descriptor) { inherit(agent, descriptor, IPC_NAME); }

/* The container's first process calls this before it restores anything in its IPC namespace. */
void join_ipc(void)
{
	int namespace = inherited(IPC_NAME);
	/* If this fails, so does shmget. */
	if (namespace >= 0) {
		setns(namespace, CLONE_NEWIPC);
		close(namespace);
	}
}

int shmget(key_t key, size_t size, int flags)
{
	struct shmid_ds found;
	if ((flags & FILLED) != FILLED)
		return syscall(SYS_shmget, key, size, flags);
	/* CRIU has told the kernel which id to assign next. Use up that setting with a throwaway segment. */
	shmctl(syscall(SYS_shmget, IPC_PRIVATE, 1, 0), IPC_RMID, NULL);
	if (shmctl(key, IPC_STAT, &found) != 0)
		return -1;
	found.shm_perm.mode = flags & 0777;
	return shmctl(key, IPC_SET, &found) == 0 ? key : -1;
}

int memfd_create(const char *name, unsigned int flags)
{
	/* CRIU probes for this call with a NULL name. */
	return name != NULL && strlen(name) == NAME_LENGTH ? inherited(name) : syscall(SYS_memfd_create, name, flags);
}
