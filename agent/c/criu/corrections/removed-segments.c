/*
 * A System V segment that was removed lasts until it is detached. CRIU restores it as one that lasts for ever, so a program that
 * makes them all the time would fill its memory.
 */
#define _GNU_SOURCE
#include <sched.h>
#include <sys/shm.h>

#include "corrections.h"

/* Errors are ignored: the container belongs to this host by now, and a leaked segment is no reason to kill it. */
void remove_segments(void)
{
	char path[32];
	if (ENTRY(removed) == NULL || !is_on(REMOVED_SEGMENTS))
		return;
	snprintf(path, sizeof(path), "/proc/%d/ns/ipc", restored_id(1));
	const int theirs = open(path, O_RDONLY | O_CLOEXEC);
	/* CRIU has no more use for the host's namespace. */
	if (setns(theirs, CLONE_NEWIPC) == 0)
		EACH_ENTRY(removed, one)
			shmctl((int)one->segment, IPC_RMID, NULL);
	close(theirs);
}
