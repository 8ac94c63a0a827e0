/*
 * CRIU opens each mapped file, and then reads the descriptor's fdinfo to learn its mount. A server's processes map the
 * same few libraries hundreds of times. Here the file and its fdinfo are opened once per path. CRIU borrows those
 * descriptors, and its close(2) only gives them back.
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "mappings.h"
#include "shortcuts.h"

/* CRIU needs room for the descriptors of the container, too. */
#define MAX_FILES 256

/* Keyed by the kernel's dentry and mount addresses. An open descriptor pins those, so they are not reused. */
static struct opened {
	struct mapping first;
	int file, about;
} known[MAX_FILES];
static size_t count;

/* The descriptor that CRIU got last, and its cache entry. */
static int given = -1;
static struct opened *given_for;
/* These are the descriptors that CRIU has borrowed now. */
static int lent_file = -1, lent_about = -1;

int takes_back(int descriptor)
{
	int *lent = descriptor == lent_file ? &lent_file : descriptor == lent_about ? &lent_about : NULL;
	if (descriptor < 0 || lent == NULL)
		return 0;
	*lent = -1;
	return 1;
}

static int has_same_path(const struct mapping *one, const struct mapping *other)
{
	return one->entry == other->entry && one->mount == other->mount && one->outer_entry == other->outer_entry &&
	       one->outer_mount == other->outer_mount;
}

static struct opened *opened_for(const struct mapping *mapping, int folder, const char *name, int flags)
{
	for (size_t at = 0; at < count; at += 1)
		if (has_same_path(&known[at].first, mapping))
			return &known[at];
	if (count == MAX_FILES) {
		does_not_apply(MAPPED_FILES, "the container maps very many files");
		return NULL;
	}
	const int file = (int)syscall(SYS_openat, folder, name, flags | O_CLOEXEC);
	if (file < 0)
		return NULL;
	known[count] = (struct opened){ *mapping, file, -1 };
	return &known[count++];
}

static int open_about(struct opened *opened, int self)
{
	char name[32];
	if (opened->about < 0 && snprintf(name, sizeof(name), "fdinfo/%d", opened->file) > 0)
		opened->about = (int)syscall(SYS_openat, self, name, O_RDONLY | O_CLOEXEC);
	return lent_about = opened->about >= 0 && lseek(opened->about, 0, SEEK_SET) == 0 ? opened->about : -1;
}

int open_mapped_file(int folder, const char *name, int flags)
{
	/* CRIU opens the file's fdinfo next. In between, it may only open /proc/self. */
	if (given >= 0 && strcmp(name, "self") == 0)
		return -1;
	const int asked = given;
	given = -1;
	if (asked >= 0 && lent_about < 0 && strncmp(name, "fdinfo/", 7) == 0 && atoi(name + 7) == asked)
		return open_about(given_for, folder);
	const struct mapping *mapping = is_on(MAPPED_FILES) ? mapping_named(folder, name) : NULL;
	if (mapping == NULL || lent_file >= 0 || mapping->file == 0 || (mapping->flags & MAY_SHARE) != 0)
		return -1;
	given_for = opened_for(mapping, folder, name, flags);
	return given = lent_file = given_for == NULL ? -1 : given_for->file;
}
