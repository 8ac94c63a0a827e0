/*
 * Binds a file of the host into a container that has been created and does not run yet. runc refuses to mount
 * anything at most places in /proc, and a program with threads cannot enter a mount namespace.
 *
 *   godwit-bind PID SOURCE DESTINATION
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <linux/mount.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

static int must(long result, const char *step)
{
	if (result >= 0)
		return (int)result;
	perror(step);
	exit(1);
}

int main(int argc, char **argv)
{
	if (argc != 4) {
		fputs("usage: godwit-bind PID SOURCE DESTINATION\n", stderr);
		return 2;
	}
	char path[64];
	snprintf(path, sizeof(path), "/proc/%s/ns/mnt", argv[1]);
	const int namespace = must(open(path, O_RDONLY), path);
	const int tree = must(syscall(SYS_open_tree, AT_FDCWD, argv[2], OPEN_TREE_CLONE), argv[2]);
	/* If the mount were a peer of the host's, no other host could restore it. */
	struct mount_attr attributes = {
		.attr_set = MOUNT_ATTR_RDONLY | MOUNT_ATTR_NOSUID | MOUNT_ATTR_NODEV | MOUNT_ATTR_NOEXEC,
		.propagation = MS_PRIVATE,
	};
	must(syscall(SYS_mount_setattr, tree, "", AT_EMPTY_PATH, &attributes, sizeof(attributes)), "mount_setattr");
	must(setns(namespace, CLONE_NEWNS), "setns");
	must(syscall(SYS_move_mount, tree, "", AT_FDCWD, argv[3], MOVE_MOUNT_F_EMPTY_PATH), argv[3]);
	return 0;
}
