/*
 * For each descriptor that an epoll instance watches, CRIU checks with kcmp(2) that it still refers to the watched
 * file, and the kernel scans all watched files each time. A socket cannot be opened twice, so comparing inodes gives
 * the same answer. The inodes of all watched files are in the instance's fdinfo, which is read once.
 */
#define _GNU_SOURCE
#include <linux/kcmp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>

#include "shortcuts.h"

struct watched {
	unsigned int descriptor, device;
	unsigned long inode;
};

/* The instance that CRIU asked about last. Its process is stopped, so it does not change. */
static struct {
	pid_t pid;
	unsigned int descriptor;
	struct watched *files;
	size_t count, room;
} last;

static int by_descriptor(const void *one, const void *other)
{
	unsigned int a = ((const struct watched *)one)->descriptor, b = ((const struct watched *)other)->descriptor;
	return (a > b) - (a < b);
}

/* Returns 0 unless the list is complete. */
static int read_watched(pid_t pid, unsigned int descriptor)
{
	char path[64], line[256];
	struct watched one;
	snprintf(path, sizeof(path), "/proc/%d/fdinfo/%u", pid, descriptor);
	FILE *info = fopen(path, "re");
	if (info == NULL)
		return 0;
	for (last.count = 0; fgets(line, sizeof(line), info) != NULL;) {
		if (strncmp(line, "tfd:", 4) != 0)
			continue;
		if (sscanf(line, "tfd: %u events: %*x data: %*x pos:%*d ino:%lx sdev:%x", &one.descriptor, &one.inode, &one.device) != 3)
			break;
		if (last.count == last.room) {
			struct watched *more = reallocarray(last.files, 2 * last.room + 64, sizeof(one));
			if (more == NULL)
				break;
			last.files = more;
			last.room = 2 * last.room + 64;
		}
		last.files[last.count++] = one;
	}
	int is_complete = feof(info);
	fclose(info);
	if (last.count > 0)
		qsort(last.files, last.count, sizeof(one), by_descriptor);
	return is_complete;
}

/* Also returns 0 if only kcmp(2) can tell. */
static int is_watched_socket(pid_t pid, unsigned int descriptor, pid_t watcher, const struct kcmp_epoll_slot *slot)
{
	char path[64];
	struct stat found;
	if (watcher != last.pid || slot->efd != last.descriptor) {
		last.pid = watcher;
		last.descriptor = slot->efd;
		if (!read_watched(watcher, slot->efd)) {
			does_not_apply(EPOLL, "the list of an instance's files cannot be read");
			last.count = 0;
		}
	}
	struct watched wanted = { .descriptor = slot->tfd };
	const struct watched *file = last.count == 0 ? NULL : bsearch(&wanted, last.files, last.count, sizeof(wanted), by_descriptor);
	/* Several files can be watched under one descriptor number, if it was reused while they stayed open elsewhere. */
	if (file == NULL || slot->toff != 0 || (file > last.files && file[-1].descriptor == slot->tfd) ||
	    (file + 1 < last.files + last.count && file[1].descriptor == slot->tfd))
		return 0;
	snprintf(path, sizeof(path), "/proc/%d/fd/%u", pid, descriptor);
	/* fdinfo shows device numbers in the kernel's internal encoding. */
	return stat(path, &found) == 0 && S_ISSOCK(found.st_mode) && found.st_ino == file->inode &&
	       (major(found.st_dev) << 20 | minor(found.st_dev)) == file->device;
}

int is_known_equal(const long a[6])
{
	return (int)a[2] == KCMP_EPOLL_TFD && is_on(EPOLL) &&
	       is_watched_socket((pid_t)a[0], (unsigned int)a[3], (pid_t)a[1], (const void *)a[4]);
}
