/* The library answers the agent in lines of one file. agent/criu/report.ts reads it and explains each kind of line. */
#pragma once

#include <sys/types.h>

#include "plan.h"
#include "../report-file.h"

extern struct run {
	/* The folder of the dump. */
	const char *folder;
	/* CRIU's first process. The others are its helpers, or become the container's processes. */
	pid_t criu;
	/* The tasks that it traces, as pid_t. */
	struct bytes traced;
	/* The restored container's first process, once it exists. Only CRIU's first process knows it. */
	pid_t init;
	/* Set if a line could not be written. prove() then writes nothing. */
	int has_lost_line;
} run;

__attribute__((format(printf, 1, 2))) void report(const char *format, ...);
/* Says that the library has done all of its work up to this moment. Without that, the agent calls the move off. */
void prove(const char *moment);
/* Only the first reason for each change is reported. */
void does_not_apply(enum change change, const char *why);
/* Ends this process, and with it all that was restored. A dump may call it only before CRIU has put code into a task. */
__attribute__((noreturn, format(printf, 1, 2))) void give_up(const char *format, ...);
