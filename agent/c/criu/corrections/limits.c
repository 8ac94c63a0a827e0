/*
 * Lets CRIU read the limits of other users' processes without CAP_SYS_RESOURCE.
 *
 * CRIU reads the limits of a process that it dumps with prlimit(2). For another user's process the kernel
 * requires CAP_SYS_RESOURCE. Root without it (in a nested container or a hardened unit) is refused, and no
 * container with a user of its own could be moved. /proc/PID/limits contains the same limits, and any process
 * that may trace the other can read it.
 */
#define _GNU_SOURCE
#include "corrections.h"

static rlim_t number(const char *text)
{
	return strcmp(text, "unlimited") == 0 ? RLIM_INFINITY : strtoull(text, NULL, 10);
}

/* The lines of /proc/PID/limits are in the order of the limits' numbers, after a heading (fs/proc/base.c). */
int read_limit(pid_t pid, int resource, struct rlimit *limit)
{
	char path[64], line[256], soft[32], hard[32];
	snprintf(path, sizeof(path), "/proc/%d/limits", pid);
	FILE *file = fopen(path, "re");
	if (file == NULL)
		return -1;
	int found = -1;
	for (int at = -1; fgets(line, sizeof(line), file) != NULL; at++) {
		if (at != resource)
			continue;
		if (strlen(line) > 26 && sscanf(line + 26, "%31s %31s", soft, hard) == 2) {
			limit->rlim_cur = number(soft);
			limit->rlim_max = number(hard);
			found = 0;
		}
		break;
	}
	fclose(file);
	return found;
}
