/*
 * Restores a container into the user and cgroup namespaces that it needs. The agent preloads this library into
 * each CRIU that restores a container with a sandbox.
 *
 * The cgroup namespace. CRIU makes none when it is told to leave cgroups alone. It is started inside the
 * container's cgroups, so a new namespace for the first process has the right root.
 *
 * The user namespace. CRIU always makes a new one, from which the network namespace that the agent has prepared
 * could not be entered. If GODWIT_USERNS names the file of a user namespace, the first process starts in that one
 * instead. The maps of ids in the dump are then ignored, so no other host has a say in them.
 *
 * Lazy pages. Processes in a user namespace may not call userfaultfd(2). They get such a descriptor from
 * /dev/userfaultfd instead (Linux 6.1). The container's cgroup forbids opening that, so CRIU inherits it as the
 * descriptor GODWIT_FAULT_DEVICE, and its privileged helper lends it to them.
 *
 * Bind mounts. CRIU makes them while it still sees the host's files, so a symbolic link among the container's files
 * could lead it there. The kernel names the source of a mount without links, so here none is followed.
 *
 * Memory pressure. A program that waits for it writes a trigger to its cgroup's memory.pressure. The trigger
 * cannot be read back, and without one poll(2) returns at once, so the program would spin. Each such file that
 * was open for writing gets the trigger that systemd and its services use.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <linux/openat2.h>
#include <linux/sched.h>
#include <sched.h>
#include <signal.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "intercept.h"

/* Set in CRIU's own process once the container's first process is in the prepared user namespace. */
static int has_joined;
/* Set in the processes that are restored in that namespace. */
static int is_inside;

/*
 * Works like clone3(2), but the child starts in another user namespace. CRIU could not leave that again, so a
 * helper enters it and makes a sibling of itself.
 */
static long clone_into(const char *namespace, struct clone_args *wanted)
{
	const struct timespec at_once = { 0, 0 };
	sigset_t child_ended, before;
	long result = -ECHILD;
	int answer[2];
	if (pipe2(answer, O_CLOEXEC) != 0)
		return -1;
	/* CRIU treats any child's exit as a failed restore, so it must not get the helper's SIGCHLD. */
	sigemptyset(&child_ended);
	sigaddset(&child_ended, SIGCHLD);
	sigprocmask(SIG_BLOCK, &child_ended, &before);
	pid_t helper = fork();
	if (helper == 0) {
		int descriptor = open(namespace, O_RDONLY | O_CLOEXEC);
		wanted->flags = (wanted->flags & ~CLONE_NEWUSER) | CLONE_PARENT;
		wanted->exit_signal = 0;
		if (descriptor < 0 || setns(descriptor, CLONE_NEWUSER) != 0 || close(descriptor) != 0 ||
		    (result = NEXT(syscall)(SYS_clone3, wanted, sizeof(*wanted))) < 0)
			result = -errno;
		if (result != 0)
			_exit(write(answer[1], &result, sizeof(result)) != sizeof(result));
		is_inside = 1;
	}
	close(answer[1]);
	if (helper > 0) {
		if (read(answer[0], &result, sizeof(result)) != sizeof(result))
			result = -ECHILD;
		waitpid(helper, NULL, 0);
		sigtimedwait(&child_ended, NULL, &at_once);
		has_joined = result > 0;
	}
	close(answer[0]);
	sigprocmask(SIG_SETMASK, &before, NULL);
	if (result >= 0)
		return result;
	errno = (int)-result;
	return -1;
}

/* Older kernel headers lack USERFAULTFD_IOC_NEW. */
#define NEW_USERFAULTFD _IO(0xAA, 0)
/* Tells CRIU's helper that the function returns a descriptor (UNS_FDOUT). */
#define RETURNS_DESCRIPTOR 2

static int lend_fault_device(void *argument, int descriptor, pid_t caller)
{
	(void)argument, (void)descriptor, (void)caller;
	const char *inherited = getenv("GODWIT_FAULT_DEVICE");
	return inherited == NULL ? -1 : dup(atoi(inherited));
}

static long userfaultfd_by_device(long flags)
{
	int (*in_helper)(const char *, int (*)(void *, int, pid_t), int, void *, size_t, int) =
		dlsym(RTLD_DEFAULT, "__userns_call");
	int device = in_helper == NULL ? -1 : in_helper("lend_fault_device", lend_fault_device, RETURNS_DESCRIPTOR, NULL, 0, -1);
	if (device < 0)
		return -1;
	int made = ioctl(device, NEW_USERFAULTFD, flags);
	close(device);
	return made;
}

static long open_tree_without_links(long folder, long path, long flags)
{
	struct open_how how = { .flags = O_PATH | O_CLOEXEC, .resolve = RESOLVE_NO_SYMLINKS };
	long source = NEXT(syscall)(SYS_openat2, folder, path, &how, sizeof(how));
	if (source < 0)
		return -1;
	long tree = NEXT(syscall)(SYS_open_tree, source, "", flags | AT_EMPTY_PATH);
	close((int)source);
	return tree;
}

long syscall(long number, ...)
{
	const unsigned long of_first_process = CLONE_NEWPID | CLONE_NEWNS;
	SYSCALL_ARGUMENTS(given, number);
	if (number == SYS_userfaultfd && is_inside)
		return userfaultfd_by_device(given[0]);
	if (number == SYS_open_tree && is_inside)
		return open_tree_without_links(given[0], given[1], given[2]);
	struct clone_args wanted = { 0 };
	if (number == SYS_clone3 && given[0] != 0 && (size_t)given[1] <= sizeof(wanted))
		memcpy(&wanted, (void *)given[0], (size_t)given[1]);
	if ((wanted.flags & of_first_process) != of_first_process)
		return NEXT(syscall)(number, given[0], given[1], given[2], given[3], given[4], given[5]);

	const char *namespace = getenv("GODWIT_USERNS");
	wanted.flags |= CLONE_NEWCGROUP;
	return namespace == NULL ? NEXT(syscall)(number, &wanted, sizeof(wanted)) : clone_into(namespace, &wanted);
}

/* Fires when tasks have stalled for 0.2 s within a window of 2 s. */
#define PRESSURE_TRIGGER "some 200000 2000000"

/* CRIU opens files by paths that are relative to the container's root. */
static int is_pressure_file(const char *path)
{
	return fnmatch("sys/fs/cgroup/*/memory.pressure", path, 0) == 0 || strcmp(path, "proc/pressure/memory") == 0;
}

int openat64(int folder, const char *path, int flags, ...)
{
	va_list arguments;
	va_start(arguments, flags);
	int mode = va_arg(arguments, int);
	va_end(arguments);
	/* The prepared namespace has its maps already, and they can be written only once. */
	if (has_joined && (strcmp(path, "uid_map") == 0 || strcmp(path, "gid_map") == 0))
		path = "/dev/null";
	int opened = NEXT(openat64)(folder, path, flags, mode);
	if (opened >= 0 && is_inside && (flags & O_ACCMODE) != O_RDONLY && is_pressure_file(path) &&
	    write(opened, PRESSURE_TRIGGER, sizeof(PRESSURE_TRIGGER)) < 0) {
		close(opened);
		return -1;
	}
	return opened;
}
