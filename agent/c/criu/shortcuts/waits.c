/*
 * CRIU resumes traced threads and then calls wait4(-1), for which the kernel scans all of them each time. Here the
 * thread that has been running longest is polled first.
 */
#define _GNU_SOURCE
#include <sys/resource.h>
#include <sys/wait.h>

#include "shortcuts.h"

#define MAX_RESUMED 65536
/* With fewer threads than this, the kernel's search is as fast as a further call. */
#define WORTH_ASKING 32

static pid_t resumed[MAX_RESUMED];
static unsigned int first, count;

void note_resumed(pid_t pid)
{
	if (count < MAX_RESUMED && is_on(WAITS))
		resumed[(first + count++) % MAX_RESUMED] = pid;
}

pid_t wait_for_likeliest(pid_t pid, int *status, int options, struct rusage *usage)
{
	if (pid > 0 && count > 0 && resumed[(first + count - 1) % MAX_RESUMED] == pid)
		count -= 1;
	/* Each thread is asked about once. If it has not stopped yet, the kernel's search finds it later. */
	while (pid == -1 && options == __WALL && count >= WORTH_ASKING) {
		pid_t oldest = resumed[first];
		first = (first + 1) % MAX_RESUMED;
		count -= 1;
		if (NEXT(wait4)(oldest, status, options | WNOHANG, usage) == oldest)
			return oldest;
	}
	return NEXT(wait4)(pid, status, options, usage);
}
