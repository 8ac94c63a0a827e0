/*
 * Shows CRIU two kinds of open file under a name by which the target can open them.
 *
 * CRIU refuses a descriptor of /dev/tty, unless only the leader of a session has it. Here it looks like the terminal's own
 * device, /dev/pts/N. And a file on shared storage whose name was removed has another name of its own, which the agent has found.
 */
#define _GNU_SOURCE
#include <sys/sysmacros.h>

#include "../../sockets/terminal-queues.h"
#include "corrections.h"

/* Returns the pty number behind a descriptor of /dev/tty, or -1 for any other descriptor. */
static int behind_tty(int descriptor, const struct stat64 *found)
{
	return S_ISCHR(found->st_mode) && found->st_rdev == makedev(5, 0) && is_on(DEV_TTY) ? pty_number(descriptor) : -1;
}

void stat_own_terminal(int descriptor, struct stat64 *found)
{
	const int terminal = behind_tty(descriptor, found);
	const int place = terminal < 0 ? -1 : find_slave(ENTRY(dump)->text, terminal);
	if (place < 0)
		return;
	NEXT(fstat64)(place, found);
	close(place);
}

ssize_t name_own_terminal(int descriptor, char *link, ssize_t length, size_t room)
{
	struct stat64 found;
	const int terminal = NEXT(fstat64)(descriptor, &found) == 0 ? behind_tty(descriptor, &found) : -1;
	if (terminal < 0)
		return length;
	snprintf(link, room, "/dev/pts/%d", terminal);
	return (ssize_t)strlen(link);
}

ssize_t other_name(int descriptor, char *link, ssize_t length, size_t room)
{
	struct stat64 found;
	const int is_removed = memmem(link, length, " (deleted)", 10) != NULL || memmem(link, length, "/.nfs", 5) != NULL;
	/* The agent looks for these names while CRIU seizes the processes. */
	if (!is_removed || !is_on(OTHER_NAMES) || !read_plan(run.folder) || NEXT(fstat64)(descriptor, &found) != 0)
		return length;
	EACH_ENTRY(other_name, one) {
		const char *name = one->text + one->link_bytes;
		if ((ino_t)one->inode == found.st_ino && one->link_bytes == length && strncmp(one->text, link, length) == 0 && strlen(name) < room)
			return stpcpy(link, name) - link;
	}
	return length;
}
