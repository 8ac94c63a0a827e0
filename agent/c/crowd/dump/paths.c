/* Finds the paths of the files that siblings have open or mapped. They mostly have the same ones, so each is looked up once. */
#define _GNU_SOURCE
#include <fcntl.h>
#include <limits.h>
#include <linux/magic.h>
#include <linux/openat2.h>
#include <pthread.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "crowd.h"

#define ZFS_MAGIC 0x2fc12fc1
/* The number of slots in a family's hash table. */
#define PLACES 8192

/* Other file systems hold kernel objects, or may block on a server when a file is looked at. */
int is_ordinary(uint64_t file_system)
{
	return file_system == OVERLAYFS_SUPER_MAGIC || file_system == TMPFS_MAGIC || file_system == BTRFS_SUPER_MAGIC ||
	       file_system == XFS_SUPER_MAGIC || file_system == EXT4_SUPER_MAGIC || file_system == F2FS_SUPER_MAGIC || file_system == ZFS_MAGIC;
}

static char *look_up(pid_t pid, const char *name)
{
	char link[96], text[PATH_MAX] = "";
	struct stat held, found;
	snprintf(link, sizeof(link), "/proc/%d/%s", pid, name);
	if (readlink(link, text, sizeof(text) - 1) < 0 || *text != '/' || stat(link, &held) != 0 || !S_ISREG(held.st_mode))
		return NULL;
	snprintf(link, sizeof(link), "/proc/%d/root", pid);
	struct open_how how = { .flags = O_PATH | O_CLOEXEC, .resolve = RESOLVE_IN_ROOT | RESOLVE_NO_SYMLINKS };
	const int root = open(link, O_PATH | O_CLOEXEC), file = (int)syscall(SYS_openat2, root, text, &how, sizeof(how));
	const int leads_there = fstat(file, &found) == 0 && found.st_dev == held.st_dev && found.st_ino == held.st_ino;
	close(file);
	close(root);
	return leads_there ? strdup(text) : NULL;
}

/* Returns NULL if the table is too full. */
static struct path *find_or_add(struct process *sibling, struct path wanted, const char *link)
{
	struct bytes *table = &sibling->model->family_paths;
	if (table->used == 0)
		append(table, NULL, PLACES * sizeof(struct path *));
	struct path **places = (struct path **)table->data;
	for (size_t tries = 0, at = wanted.name * 0x9e3779b97f4a7c15 >> 40; tries < 64; tries += 1, at += 1) {
		struct path *there = places[at % PLACES];
		if (there != NULL && there->name == wanted.name && there->mount == wanted.mount && there->mode == wanted.mode &&
		    there->is_mapped == wanted.is_mapped)
			return there;
		if (there != NULL)
			continue;
		snprintf(wanted.link, sizeof(wanted.link), "%d/%s", sibling->pid, link);
		wanted.text = look_up(sibling->pid, link);
		return places[at % PLACES] = memcpy(malloc(sizeof(wanted)), &wanted, sizeof(wanted));
	}
	return NULL;
}

const char *path_for(struct process *sibling, struct path wanted, const char *link)
{
	static pthread_mutex_t turn = PTHREAD_MUTEX_INITIALIZER;
	pthread_mutex_lock(&turn);
	const struct path *path = find_or_add(sibling, wanted, link);
	pthread_mutex_unlock(&turn);
	if (path != NULL)
		append(&sibling->paths, &path, sizeof(path));
	return path == NULL ? NULL : path->text;
}
