#define _GNU_SOURCE
#include "report.h"

#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "private.h"

struct run run;

/* A restored process has entered the container's root, and reaches the dump only by CRIU's descriptor. */
static int open_report(void)
{
	char path[PATH_MAX];
	const int is_first = getpid() == run.criu;
	snprintf(path, sizeof(path), "%s/" REPORT_FILE, is_first ? run.folder : ".");
	const int folder = is_first ? AT_FDCWD : criu.get_service_fd(SERVICE_OF_DUMP);
	return (int)syscall(SYS_openat, folder, path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
}

static void add_line(const char *start, const char *format, va_list arguments)
{
	char words[512];
	vsnprintf(words, sizeof(words), format, arguments);
	const int file = open_report();
	run.has_lost_line |= dprintf(file, "%s%s\n", start, words) < 0;
	syscall(SYS_close, file);
}

void report(const char *format, ...)
{
	va_list arguments;
	va_start(arguments, format);
	add_line("", format, arguments);
	va_end(arguments);
}

void prove(const char *moment)
{
	if (!run.has_lost_line)
		report("proof %s", moment);
}

void does_not_apply(enum change change, const char *why)
{
	static char is_said[CHANGE_COUNT];
	if (!is_said[change])
		report("missed %s %s", change_names[change], why);
	is_said[change] = 1;
}

void give_up(const char *format, ...)
{
	va_list arguments;
	va_start(arguments, format);
	add_line("failed ", format, arguments);
	va_end(arguments);
	/* Killing the container's init kills all its other tasks. */
	if (run.init > 0)
		kill(run.init, SIGKILL);
	_exit(1);
}
