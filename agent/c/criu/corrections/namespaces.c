/*
 * Restores a container into the user and cgroup namespaces that it needs.
 *
 * The cgroup namespace. CRIU makes none when it is told to leave cgroups alone. It is started inside the
 * container's cgroups, so a new namespace for the first process has the right root. CRIU still dumps cgroups then. In a
 * namespace it takes the threads of one process for members of different ones, and cannot restore them. So it finds none at all.
 *
 * The user namespace. CRIU always makes a new one, from which the network namespace that the agent has prepared
 * could not be entered. If the plan names the file of a user namespace, the first process starts in that one
 * instead. The maps of ids in the dump are then ignored, so no other host has a say in them.
 *
 * The /proc folders of other processes. Restored processes look up each other's roots and shared memory there. In a user
 * namespace the kernel refuses that while the other is not root: while CRIU sets a file's owner, or unix-sockets.c makes a socket.
 *
 * Lazy pages. Processes in a user namespace may not call userfaultfd(2). They get such a descriptor from
 * /dev/userfaultfd instead (Linux 6.1). The container's cgroup forbids opening that, so CRIU inherits it,
 * and its privileged helper lends it to them.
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
#include <fnmatch.h>
#include <linux/magic.h>
#include <linux/openat2.h>
#include <linux/sched.h>
#include <sched.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/statfs.h>
#include <sys/wait.h>

#include "corrections.h"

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

static int lend_fault_device(void *argument, int descriptor, pid_t caller)
{
	(void)argument, (void)descriptor, (void)caller;
	return dup((int)ENTRY(guest)->fault_device);
}

long userfaultfd_by_device(long flags)
{
	int device = criu.__userns_call("lend_fault_device", lend_fault_device, RETURNS_DESCRIPTOR, NULL, 0, -1);
	if (device < 0)
		return -1;
	int made = ioctl(device, NEW_USERFAULTFD, flags);
	close(device);
	return made;
}

long open_tree_without_links(long folder, long path, long flags)
{
	struct open_how how = { .flags = O_PATH | O_CLOEXEC, .resolve = RESOLVE_NO_SYMLINKS };
	long source = NEXT(syscall)(SYS_openat2, folder, path, &how, sizeof(how));
	if (source < 0)
		return -1;
	long tree = NEXT(syscall)(SYS_open_tree, source, "", flags | AT_EMPTY_PATH);
	close((int)source);
	return tree;
}

int is_in_user_namespace(void)
{
	return is_inside;
}

/* These come to ten seconds or more. */
#define MAX_TRIES 100000
#define TRY_MICROSECONDS 100

int wait_for_access(int folder, const char *path, int *tries)
{
	struct statfs found;
	if (!is_inside || (errno != EACCES && errno != EPERM) || (strcmp(path, "root") != 0 && strncmp(path, "fd/", 3) != 0))
		return 0;
	if (fstatfs(folder, &found) != 0 || found.f_type != PROC_SUPER_MAGIC || ++*tries > MAX_TRIES)
		return 0;
	usleep(TRY_MICROSECONDS);
	return 1;
}

int is_first_process(const struct clone_args *child)
{
	return (child->flags & (CLONE_NEWPID | CLONE_NEWNS)) == (CLONE_NEWPID | CLONE_NEWNS);
}

long fork_into_namespaces(struct clone_args *child, size_t bytes)
{
	struct clone_args wanted = { 0 };
	memcpy(&wanted, child, bytes < sizeof(wanted) ? bytes : sizeof(wanted));
	wanted.flags |= is_on(CGROUP_NAMESPACE) ? CLONE_NEWCGROUP : 0;
	if (ENTRY(guest) != NULL && is_on(USER_NAMESPACE))
		return run.init = (pid_t)clone_into(ENTRY(guest)->text, &wanted);
	return run.init = (pid_t)NEXT(syscall)(SYS_clone3, &wanted, sizeof(wanted));
}

int has_its_namespaces(void)
{
	return run.init > 0 && (ENTRY(guest) == NULL || has_joined);
}

/*
 * In a dump, a child of CRIU becomes the container's root, only to check that the other namespaces belong to the user namespace.
 * They always do. But that root cannot open those of a restored process that has changed its user, whose memory is the host's.
 */
void pass_namespace_check(const char *path)
{
	if (strcmp(path, "ns/user") == 0 && getuid() != 0 && is_on(USER_NAMESPACE))
		_exit(0);
}

/* The prepared namespace has its maps already, and they can be written only once. */
const char *without_id_maps(const char *path)
{
	return has_joined && (strcmp(path, "uid_map") == 0 || strcmp(path, "gid_map") == 0) ? "/dev/null" : path;
}

const char *without_cgroups(const char *path)
{
	return *path == 't' && fnmatch("task/*/cgroup", path, FNM_PATHNAME) == 0 && is_on(NO_CGROUPS) ? "/dev/null" : path;
}

/* Fires when tasks have stalled for 0.2 s within a window of 2 s. */
#define PRESSURE_TRIGGER "some 200000 2000000"

/* CRIU opens files by paths that are relative to the container's root. */
static int is_pressure_file(const char *path)
{
	return fnmatch("sys/fs/cgroup/*/memory.pressure", path, 0) == 0 || strcmp(path, "proc/pressure/memory") == 0;
}

int with_pressure_trigger(const char *path, int flags, int opened)
{
	if (is_inside && is_on(PRESSURE) && (flags & O_ACCMODE) != O_RDONLY && is_pressure_file(path) &&
	    write(opened, PRESSURE_TRIGGER, sizeof(PRESSURE_TRIGGER)) < 0) {
		close(opened);
		return -1;
	}
	return opened;
}
