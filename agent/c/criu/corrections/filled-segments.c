/*
 * Gives CRIU the segments of shared memory that the agent has filled, in place of empty ones.
 *
 * The plan says where the agent has each one open. In the dump, its name is that descriptor with 250 digits. The
 * kernel refuses so long a name, so no other segment has one, and a restore without this code fails.
 *
 * System V segments belong to an IPC namespace. The plan names the one in which the agent has made them, and the
 * container gets that one. In the dump, such a segment has its id for a key, and huge pages of a size that no CPU has.
 */
#define _GNU_SOURCE
#include <sched.h>
#include <string.h>
#include <sys/shm.h>

#include "corrections.h"

#define NAME_LENGTH 250
#define IPC_NAME "godwit-ipc"
#define FILLED (SHM_HUGETLB | 31 << 26)

/* Adds one of the agent's descriptors to CRIU's inherited ones. Call this before CRIU puts those in its fdstore. */
static void inherit(pid_t agent, int descriptor, char *name)
{
	int process = syscall(SYS_pidfd_open, agent, 0), taken = syscall(SYS_pidfd_getfd, process, descriptor, 0);
	if (taken >= 0)
		criu.inherit_fd_add(taken, name);
	close(process);
}

static int inherited(const char *name)
{
	errno = ENOENT;
	return is_on(FILLED_SEGMENTS) ? criu.inherit_fd_lookup_id(name) : -1;
}

void inherit_segments(void)
{
	char name[NAME_LENGTH + 1];
	EACH_ENTRY(segment, one) {
		snprintf(name, sizeof(name), "%0*ld", NAME_LENGTH, one->descriptor);
		inherit((pid_t)one->agent, (int)one->descriptor, name);
	}
	EACH_ENTRY(ipc, one)
		inherit((pid_t)one->agent, (int)one->descriptor, IPC_NAME);
}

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

int filled_system_v(key_t key, size_t size, int flags)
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

int filled_memfd(const char *name, unsigned int flags)
{
	/* CRIU probes for this call with a NULL name. */
	return name != NULL && strlen(name) == NAME_LENGTH ? inherited(name) : syscall(SYS_memfd_create, name, flags);
}
