/* CRIU opens the files of a process relative to a descriptor of /proc/PID. */
#pragma once
#include <stdio.h>
#include <string.h>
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

/* Tells whether a descriptor is that of a file in /proc whose path ends like this. */
static inline int is_file_of_proc(int descriptor, const char *name)
{
	char link[32], target[64];
	snprintf(link, sizeof(link), "/proc/self/fd/%d", descriptor);
	ssize_t length = readlink(link, target, sizeof(target));
	ssize_t wanted = (ssize_t)strlen(name);
	return length > wanted && length < (ssize_t)sizeof(target) && strncmp(target, "/proc/", 6) == 0 &&
	       memcmp(target + length - wanted, name, wanted) == 0;
}
