/*
 * Turns the inodes that the log names into paths of the live tree. The kernel knows the path of a folder, and that of a
 * file which is open or was used lately. If it does not, the caller has to walk the whole tree.
 */
#include "trees.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/openat2.h>
#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

/* A handle of this type is an inode number of 64 bits and a generation of 32. */
#define HANDLE_TYPE 0x81
#define HANDLE_BYTES 12

enum place { UNKNOWN, ELSEWHERE, IN_TREE };

static int live;
static char top[PATH_MAX];
/* The changed inodes of the live tree that the comparison has not come to. */
static struct table awaited;

static int open_inode(const struct row *logged, int flags)
{
	union {
		struct file_handle head;
		char room[sizeof(struct file_handle) + HANDLE_BYTES];
	} handle = { .head = { .handle_bytes = HANDLE_BYTES, .handle_type = HANDLE_TYPE } };
	memcpy(handle.room + sizeof handle.head, logged->values, HANDLE_BYTES);
	return open_by_handle_at(live, &handle.head, flags);
}

static int open_beneath(int folder, const char *path, int flags)
{
	struct open_how how = { .flags = flags | O_NOFOLLOW, .resolve = RESOLVE_BENEATH | RESOLVE_NO_SYMLINKS };
	return syscall(SYS_openat2, folder, *path == '\0' ? "." : path, &how, sizeof how);
}

/* The kernel says "/" for a file whose name it has forgotten. */
static bool read_path(int file, char path[PATH_MAX])
{
	char link[32];
	snprintf(link, sizeof link, "/proc/self/fd/%d", file);
	ssize_t length = readlink(link, path, PATH_MAX - 1);
	path[length < 0 ? 0 : length] = '\0';
	return length > 1 && length < PATH_MAX - 1;
}

static enum place place_of(int file, char path[PATH_MAX], struct stat *status)
{
	char whole[PATH_MAX];
	size_t length = strlen(top);
	if (fstat(file, status) != 0)
		return UNKNOWN;
	if (status->st_nlink == 0)
		return ELSEWHERE;
	if (!read_path(file, whole) || strncmp(whole, top, strrchr(top, '/') - top) != 0)
		return UNKNOWN;
	if (strncmp(whole, top, length) != 0 || (whole[length] != '/' && whole[length] != '\0'))
		return ELSEWHERE;
	strcpy(path, whole + length + (whole[length] == '/'));
	/* The kernel's path may be stale, so check that it still leads to this inode. */
	struct stat named;
	int found = open_beneath(live, path, O_PATH);
	if (found < 0)
		return UNKNOWN;
	bool is_same = fstat(found, &named) == 0 && named.st_ino == status->st_ino;
	close(found);
	return is_same ? IN_TREE : UNKNOWN;
}

static enum place locate(const struct row *logged, char path[PATH_MAX], struct stat *status)
{
	int file = open_inode(logged, O_PATH);
	if (file < 0)
		return errno == ESTALE ? ELSEWHERE : UNKNOWN;
	enum place place = place_of(file, path, status);
	/* A running container may just have renamed or deleted it. */
	if (place == UNKNOWN)
		place = place_of(file, path, status);
	close(file);
	return place;
}

/* Adds a folder's new, renamed or deleted entries. Call it for the live folder first, which fills `settled` for the mirror. */
static bool add_entries(struct paths *paths, int folder, const char *path, struct table *settled, bool is_live)
{
	char child[PATH_MAX + NAME_MAX + 1], *name = stpcpy(child, path);
	if (name > child)
		*name++ = '/';
	DIR *listing = checked(fdopendir(folder));
	for (const struct dirent *entry; errno = 0, (entry = readdir(listing)) != NULL;) {
		if (!is_child(entry))
			continue;
		strcpy(name, entry->d_name);
		if (is_live && is_source(child, entry->d_ino))
			put_row(settled, (struct row){ .inode = key_of(child) });
		else if (is_live || find_row(settled, key_of(child)) == NULL)
			add_path(paths, child);
	}
	bool is_whole = errno == 0;
	closedir(listing);
	return is_whole;
}

static bool add_names(struct paths *paths, const struct row *logged, const char *path, int mirror)
{
	/* A folder that is new at this path is compared whole anyway. */
	if (!is_source(path, logged->values[0]))
		return true;
	struct table settled = { 0 };
	int folder = open_inode(logged, O_RDONLY | O_DIRECTORY);
	bool is_whole = folder >= 0 && add_entries(paths, folder, path, &settled, true);
	/* ENOTDIR means that the folder is new after all: it has the name and the inode number of a deleted file. */
	folder = is_whole ? open_beneath(mirror, path, O_RDONLY | O_DIRECTORY) : -1;
	is_whole = is_whole && (folder < 0 ? errno == ENOTDIR : add_entries(paths, folder, path, &settled, false));
	clear_table(&settled);
	return is_whole;
}

uint64_t find_changes(int tree, int mirror, uint64_t from, uint64_t to, uint64_t witness, struct paths *paths)
{
	static struct table logged;
	live = tree;
	uint64_t reached = read_log(from, to, &logged);
	/* The last records may still have been on their way to the disk. */
	if (reached == 0 && from != 0 && syncfs(live) == 0)
		reached = read_log(from, to, &logged);
	if (reached == 0 || logged.count > MOST_PATHS || !read_path(live, top))
		return 0;
	bool is_understood = witness == 0;
	for (size_t at = 0; at < logged.room; at++) {
		const struct row *row = &logged.rows[at];
		char path[PATH_MAX];
		struct stat status = { 0 };
		enum place place = row->inode == 0 ? ELSEWHERE : locate(row, path, &status);
		if (place == UNKNOWN)
			return 0;
		is_understood |= status.st_ino == witness;
		if (place == ELSEWHERE)
			continue;
		add_path(paths, path);
		put_row(&awaited, (struct row){ status.st_ino, { row->values[0], row->values[1] } });
		if (mirror >= 0 && S_ISDIR(status.st_mode) && !add_names(paths, row, path, mirror))
			return 0;
	}
	return is_understood ? reached : 0;
}

void note_met(uint64_t inode)
{
	remove_row(&awaited, inode);
}

bool has_met_all(void)
{
	char path[PATH_MAX];
	struct stat status;
	for (size_t at = 0; at < awaited.room; at++)
		if (awaited.rows[at].inode != 0 && locate(&awaited.rows[at], path, &status) != ELSEWHERE)
			return false;
	return true;
}
