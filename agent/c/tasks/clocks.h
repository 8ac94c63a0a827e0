/* A container's monotonic clocks go on from where they were on its last host (time_namespaces(7)). */
#pragma once

#include <stdint.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

#define SECOND_NS 1000000000L

/* Returns by how much a task's clock is ahead of the kernel's. */
static inline int64_t clock_offset_ns(pid_t tid, clockid_t clock)
{
	char path[48];
	long seconds[2], nanoseconds[2];
	const int at = clock != CLOCK_MONOTONIC;
	snprintf(path, sizeof(path), "/proc/%d/timens_offsets", tid);
	FILE *file = clock == CLOCK_REALTIME ? NULL : fopen(path, "re");
	if (file == NULL)
		return 0;
	const int count = fscanf(file, "monotonic %ld %ld boottime %ld %ld", &seconds[0], &nanoseconds[0], &seconds[1], &nanoseconds[1]);
	fclose(file);
	return count == 4 ? seconds[at] * SECOND_NS + nanoseconds[at] : 0;
}

/* Saturates, as the kernel does, because programs wait "for ever" by passing the largest possible time. */
static inline int64_t later_by(int64_t ns, int64_t more_ns)
{
	return __builtin_add_overflow(ns, more_ns, &ns) ? (more_ns > 0 ? INT64_MAX : INT64_MIN) : ns;
}

static inline int64_t ns_of(struct timespec time)
{
	if (time.tv_sec <= INT64_MIN / SECOND_NS)
		return INT64_MIN;
	return time.tv_sec >= INT64_MAX / SECOND_NS ? INT64_MAX : later_by(time.tv_sec * SECOND_NS, time.tv_nsec);
}

static inline struct timespec timespec_of(int64_t ns)
{
	return (struct timespec){ ns / SECOND_NS, ns % SECOND_NS };
}

static inline int64_t now_ns(clockid_t clock)
{
	struct timespec now;
	clock_gettime(clock, &now);
	return ns_of(now);
}

/* Returns by how much a task's clock is ahead of this process's. */
static inline int64_t ahead_ns(pid_t tid, clockid_t clock)
{
	return clock_offset_ns(tid, clock) - clock_offset_ns(getpid(), clock);
}
