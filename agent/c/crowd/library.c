/*
 * The library that lets CRIU dump a container without its crowd, and adds the crowd to what CRIU has restored.
 *
 * It also gates every restore. After "post-restore", CRIU would let the container run even if CRIU or the agent had
 * died. Here CRIU first asks "may-resume", and until the agent says yes, the tasks die with CRIU (PTRACE_O_EXITKILL).
 * So the agent can let CRIU finish all of its work while the log still decides which node gets the container.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <stdio.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "../criu/intercept.h"
#include "library.h"

/* CRIU works in the folder of the dump. */
#define LOG "restore.log"

/* CRIU's pid during a restore, otherwise 0. */
static pid_t restorer;
static struct bytes traced;
static int has_crowd;

__attribute__((constructor)) static void prepare(void)
{
	restorer = getenv("GODWIT_NETNS") == NULL ? 0 : getpid();
}

/* Killing the container's init kills all its other tasks. */
__attribute__((noreturn)) static void end_all(void)
{
	if (traced.used > 0)
		kill(*(pid_t *)traced.data, SIGKILL);
	_exit(1);
}

void give_up(const char *format, ...)
{
	FILE *log = fopen(LOG, "ae");
	va_list arguments;
	va_start(arguments, format);
	if (log != NULL) {
		fputs("Error (crowd): ", log);
		vfprintf(log, format, arguments);
		fputc('\n', log);
		fclose(log);
	}
	va_end(arguments);
	end_all();
}

long ptrace(enum __ptrace_request request, ...)
{
	va_list arguments;
	va_start(arguments, request);
	pid_t pid = va_arg(arguments, pid_t);
	void *address = va_arg(arguments, void *);
	uintptr_t data = va_arg(arguments, uintptr_t);
	va_end(arguments);
	/* Pretend success, so that CRIU believes that it traces the task already and leaves it alone. */
	if (restorer == 0 && request == PTRACE_INTERRUPT && is_hidden_task(pid))
		return 0;
	if (restorer != 0 && request == PTRACE_SEIZE)
		append(&traced, &pid, sizeof(pid));
	if (restorer != 0 && (request == PTRACE_SEIZE || request == PTRACE_SETOPTIONS))
		data |= PTRACE_O_EXITKILL;
	return NEXT(ptrace)(request, pid, address, data);
}

/* A notification is a short message of protobuf, which begins with its first field. */
static int notifies(const char *message, size_t bytes, const char *moment)
{
	return restorer != 0 && bytes > 0 && bytes < 64 && *message == 8 && memmem(message, bytes, moment, strlen(moment)) != NULL &&
	       getpid() == restorer;
}

/* Clears PTRACE_O_EXITKILL, so that the tasks survive their tracer. */
static void unbind(const struct bytes *tasks)
{
	EACH(const pid_t, tid, *tasks)
		syscall(SYS_ptrace, PTRACE_SETOPTIONS, *tid, 0, 0);
}

/* Sends CRIU's "pre-resume" notification renamed to "may-resume". The agent agrees by setting field 3 to true. */
static void pass_gate(int agent, const char *message, size_t bytes)
{
	char asked[64], answer[64];
	memcpy(memmem(memcpy(asked, message, bytes), bytes, "pre-resume", 10), "may", 3);
	const ssize_t answered = syscall(SYS_write, agent, asked, bytes) < 0 ? -1 : TEMP_FAILURE_RETRY(read(agent, answer, sizeof(answer)));
	if (answered <= 0 || memmem(answer, (size_t)answered, "\x18\x01", 2) == NULL)
		end_all();
	unbind(&made);
	unbind(&traced);
}

ssize_t write(int descriptor, const void *buffer, size_t bytes)
{
	const int resumes = notifies(buffer, bytes, "pre-resume");
	if (resumes)
		take_locks_again(&traced);
	if (notifies(buffer, bytes, "pre-restore") && (has_crowd = read_plan()))
		start_porter();
	else if (has_crowd && notifies(buffer, bytes, "post-restore"))
		let_porter_open_connections();
	else if (has_crowd && resumes)
		make_crowd(&traced);
	else if (has_crowd && notifies(buffer, bytes, "post-resume"))
		release_crowd();
	if (resumes)
		pass_gate(descriptor, buffer, bytes);
	return NEXT(write)(descriptor, buffer, bytes);
}
