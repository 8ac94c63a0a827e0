/* CRIU opens the files of a process relative to a descriptor of /proc/PID. */
#pragma once
#include <stdio.h>
#include <unistd.h>

/* Returns that PID, or 0 for another folder. */
static inline pid_t process_of(int folder)
{
	char link[32], target[32] = "";
	int pid, length = 0;
	snprintf(link, sizeof(link), "/proc/self/fd/%d", folder);
	if (readlink(link, target, sizeof(target) - 1) < 0 || sscanf(target, "/proc/%d%n", &pid, &length) != 1)
		return 0;
	return target[length] == 0 ? pid : 0;
}
