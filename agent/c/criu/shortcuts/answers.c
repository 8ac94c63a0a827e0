/*
 * CRIU asks the agent whether each address space has a parent dump. For a process the answer is always yes, because the agent
 * reads all their memory itself, so CRIU need not wait for a busy agent. The outstanding answers are counted in `owed`, and are
 * checked before any other answer is read.
 */
#define _GNU_SOURCE
#include "shortcuts.h"

static int page_socket = -1, has_asked_about_process;
/* The count is in shared memory, because a child of CRIU asks about System V segments. */
static int *owed;
#define MAX_OWED 64
#define OPEN 4
#define OF_PROCESS 1

/* Runs of pages that are in the parent have no content. They are sent together when CRIU is done with the process. */
#define ADD_FROM_PARENT (6 | 1 << 16)
static char runs[16 << 10];
static size_t run_bytes;

int send_held_runs(void)
{
	const size_t bytes = run_bytes;
	run_bytes = 0;
	return bytes == 0 || NEXT(send)(page_socket, runs, bytes, 0) == (ssize_t)bytes;
}

/* The command is the first field of the request, and the address space its last. */
ssize_t send_or_hold(int descriptor, const void *buffer, size_t bytes, int flags)
{
	const uint32_t command = descriptor == page_socket && (bytes == 24 || bytes == 32) ? *(const uint32_t *)buffer : 0;
	const int can_wait = command == ADD_FROM_PARENT;
	has_asked_about_process = command == OPEN && ((const char *)buffer)[bytes - 8] == OF_PROCESS;
	if (descriptor == page_socket && (!can_wait || run_bytes + bytes > sizeof(runs)) && !send_held_runs())
		return -1;
	if (!can_wait)
		return NEXT(send)(descriptor, buffer, bytes, flags);
	memcpy(runs + run_bytes, buffer, bytes);
	run_bytes += bytes;
	return (ssize_t)bytes;
}

ssize_t receive_or_foresee(int descriptor, void *buffer, size_t bytes, int flags)
{
	const int is_known = descriptor == page_socket && bytes == 1 && has_asked_about_process;
	for (char answer; descriptor == page_socket && *owed > (is_known ? MAX_OWED : 0); *owed -= 1)
		if (NEXT(recv)(descriptor, &answer, 1, 0) != 1 || answer != 1)
			return -1;
	if (is_known) {
		*owed += 1;
		return *(char *)buffer = 1;
	}
	const ssize_t length = NEXT(recv)(descriptor, buffer, bytes, flags);
	if (bytes == 1 && length == 1 && is_on(ANSWERS) && is_on(TRACKING)) {
		if (owed == NULL)
			owed = mmap(NULL, sizeof(*owed), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
		page_socket = owed == MAP_FAILED ? -1 : descriptor;
	}
	return length;
}
