/*
 * Keeps CRIU from seeing the crowd while it dumps: its tasks are missing from the lists of threads and children, and its
 * connections from those of descriptors and of watched files. Rows of stacks look like one mapping (dump/stacks.c).
 */
#define _GNU_SOURCE
#include <dirent.h>
#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../next.h"
#include "../proc-folder.h"
#include "../../crowd/hidden.h"
#include "library.h"

static struct hidden_list hidden;

int is_hidden_task(pid_t tid)
{
	static int is_read;
	/* CRIU works in the folder of the dump, and begins by asking whether it traces a task already. */
	if (!is_read)
		hidden = read_hidden(HIDDEN_FILE);
	is_read = 1;
	return find_hidden(&hidden, HIDDEN_TASK, (uint64_t)tid, 0) != NULL;
}

/* The /proc folder that CRIU opened last: "fd" of the process `pid`, or "task" if `pid` is 0. */
static struct {
	int descriptor;
	pid_t pid;
} listed = { -1, 0 };

struct dirent64 *next_without_crowd(DIR *folder)
{
	for (;;) {
		struct dirent64 *entry = NEXT(readdir64)(folder);
		if (dirfd(folder) != listed.descriptor)
			return entry;
		if (entry == NULL)
			listed.descriptor = -1;
		if (entry == NULL || entry->d_name[0] == '.')
			return entry;
		const uint32_t number = (uint32_t)atoi(entry->d_name);
		if (!(listed.pid == 0 ? is_hidden_task((pid_t)number)
		                      : find_hidden(&hidden, HIDDEN_DESCRIPTOR, (uint64_t)listed.pid, number) != NULL))
			return entry;
	}
}

/* The show_ functions each filter one word or line of a /proc file for CRIU. */

static void show_child(const char *word, FILE *to)
{
	if (!is_hidden_task(atoi(word)))
		fputs(word, to);
}

/* CRIU finds the ids of zombies in the container's own /proc: they are those of the children that it has not dumped. */
static void show_inner_child(const char *word, FILE *to)
{
	if (find_hidden(&hidden, HIDDEN_INNER_ID, (uint64_t)atoi(word), 0) == NULL)
		fputs(word, to);
}

static void show_watch(const char *line, FILE *to)
{
	const char *inode = strncmp(line, "tfd:", 4) == 0 ? strstr(line, "ino:") : NULL,
	           *device = inode == NULL ? NULL : strstr(inode, "sdev:");
	if (device == NULL || find_hidden(&hidden, HIDDEN_WATCH, strtoul(device + 5, NULL, 16), strtoul(inode + 4, NULL, 16)) == NULL)
		fputs(line, to);
}

/* The process whose smaps is being read, the end of its last row of stacks, and whether this mapping is in that row. */
static struct {
	pid_t pid;
	uint64_t row_end;
	int is_in_row;
} mapped;

static void show_mapping(const char *line, FILE *to)
{
	char *after;
	const uint64_t start = strtoull(line, &after, 16);
	const int is_head = *after == '-';
	const struct hidden *row = is_head ? find_hidden(&hidden, HIDDEN_STACKS, (uint64_t)mapped.pid, start) : NULL;
	if (is_head)
		mapped.is_in_row = start < mapped.row_end;
	if (row != NULL)
		fprintf(to, "%lx-%lx%s", start, mapped.row_end = row->with, strchrnul(line, ' '));
	else if (!mapped.is_in_row)
		fputs(line, to);
}

/* Closes `opened`, and returns a memfd with its filtered content, or -1. */
static int filtered(int opened, int separator, void (*show)(const char *part, FILE *to))
{
	int copy = memfd_create("filtered", MFD_CLOEXEC);
	FILE *from = fdopen(opened, "r"), *to = fdopen(dup(copy), "w");
	char *part = NULL;
	size_t room = 0;
	if (from == NULL || to == NULL)
		return -1;
	while (getdelim(&part, &room, separator, from) > 0)
		show(part, to);
	free(part);
	const int is_whole = !ferror(from) & (fclose(from) == 0) & (fclose(to) == 0);
	return is_whole && lseek(copy, 0, SEEK_SET) == 0 ? copy : -1;
}

/* CRIU reads the fdinfo of its own copy of a descriptor. */
static int is_about_epoll(const char *path)
{
	char link[48], target[32] = "";
	if (strncmp(path, "fdinfo/", 7) != 0 || hidden.all[hidden.count - 1].kind != HIDDEN_WATCH)
		return 0;
	snprintf(link, sizeof(link), "/proc/self/fd/%d", atoi(path + 7));
	return readlink(link, target, sizeof(target) - 1) > 0 && strcmp(target, "anon_inode:[eventpoll]") == 0;
}

static int is_of_container(int opened)
{
	struct stat own, found;
	return stat("/proc/self", &own) == 0 && fstat(opened, &found) == 0 && own.st_dev != found.st_dev;
}

int without_crowd(int folder, const char *path, int opened)
{
	if (opened < 0 || hidden.count == 0)
		return opened;
	const int has_threads = strcmp(path, "task") == 0;
	if (opened == listed.descriptor)
		listed.descriptor = -1;
	if ((has_threads || strcmp(path, "fd") == 0) && process_of(folder) != 0 && !is_of_container(opened)) {
		listed.descriptor = opened;
		listed.pid = has_threads ? 0 : process_of(folder);
	}
	if (strncmp(path, "task/", 5) == 0 && strstr(path, "/children") != NULL)
		return filtered(opened, ' ', is_of_container(opened) ? show_inner_child : show_child);
	if (strcmp(path, "smaps") == 0) {
		mapped.pid = process_of(folder);
		mapped.row_end = 0;
		return filtered(opened, '\n', show_mapping);
	}
	return is_about_epoll(path) ? filtered(opened, '\n', show_watch) : opened;
}
