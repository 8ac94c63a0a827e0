/*
 * Makes a tree equal to another one of the same file system, with shared blocks. Only what differs is touched, so a second
 * run is short: the agent mirrors a running container's files once, freezes it, and mirrors them again. The second run
 * looks only at what the log names, if it can.
 */
#include "trees.h"

#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <linux/fs.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <unistd.h>

/* Direct I/O sets the ctime when it begins. A file that has not changed for this long has none under way. */
#define LONGEST_IO_MS (600 * 1000)

static struct table origins;
static uint64_t version;
static bool is_live, has_version = true;
/* Whether the current file, or any file, changed its size while it was copied. */
static bool is_resized, has_resized;

static void add_to_version(const struct stat *status)
{
	version += scrambled(scrambled(status->st_ino) ^ changed_ns(status));
}

static void share(const char *path, int source, const struct stat *status, uint64_t offset, uint64_t bytes)
{
	/* A length of 0 clones to the end of the file, which need not be block-aligned. */
	bool is_last = offset + bytes >= (uint64_t)status->st_size;
	struct file_clone_range range = { source, offset, is_last ? 0 : bytes, offset };
	if (ioctl(opened_for_writing(path), FICLONERANGE, &range) == 0)
		return;
	if (errno != EINVAL || !is_live)
		err(1, "cannot share the blocks of /%s", path);
	is_resized = true;
}

static void share_parts(const char *path, int source, const struct stat *status, const struct extents *parts)
{
	for (size_t at = 0; at < parts->count;) {
		uint64_t offset = parts->list[at].offset, end = offset;
		for (; at < parts->count && parts->list[at].offset == end; at++)
			end += parts->list[at].bytes;
		share(path, source, status, offset, end - offset);
	}
}

/* A direct write in flight would complete without a new ctime. Cloning any block of the file waits for it. */
static bool wait_for_io(const char *path, int source, const struct stat *status)
{
	struct stat now;
	if (!is_live || age_ms(status) > LONGEST_IO_MS)
		return false;
	share(path, source, status, 0, BLOCK_BYTES);
	is_resized |= fstat(source, &now) != 0 || now.st_size != status->st_size;
	return true;
}

static void note_copy(const char *path, const struct stat *status, struct origin origin, const struct stat *untouched)
{
	struct stat copy;
	if (is_resized)
		origin = (struct origin){ 0 };
	has_resized |= is_resized;
	is_resized = false;
	add_to_version(status);
	has_version &= origin.inode != 0;
	if (origin.inode == 0 || S_ISDIR(status->st_mode))
		return;
	if (untouched == NULL && lstat(path, &copy) != 0)
		err(1, "cannot look at the copy of /%s", path);
	note_origin(&origins, untouched != NULL ? untouched : &copy, origin);
}

static bool meet_live(const char *path, const struct stat *status)
{
	note_met(status->st_ino);
	if (is_source(path, status->st_ino))
		return true;
	note_source(path, status);
	return false;
}

/* Sets the scope to NULL if it had to walk the whole tree. */
static enum outcome update(const char *notes, struct tree *old, struct tree *new, const struct scope **scope)
{
	struct changes changes = { apply, share_parts, wait_for_io, note_copy, is_live ? meet_live : NULL, forget_source };
	if (fchdir(old->folder) != 0)
		err(1, "cannot enter the mirror");
	if (*scope != NULL) {
		outlast_origins(notes, old);
		enum outcome outcome = compare(old, new, *scope, &changes);
		if (outcome != NEEDS_ALL)
			return outcome;
	}
	*scope = NULL;
	version = 0;
	clear_table(&origins);
	clear_sources();
	load_origins(notes, old);
	load_origins(notes, new);
	forget_origins(notes, old);
	enum outcome outcome = compare(old, new, NULL, &changes);
	save_origins(notes, old, &origins);
	return outcome;
}

void mirror_still(const char *notes, const struct scope *scope, const char *from, const char *to)
{
	struct tree new = open_tree(from, false), old = open_tree(to, false);
	update(notes, &old, &new, &scope);
}

/*
 * Prints the position for the next run, and a word: "changing" if the copy is not consistent, "logged" if the log has told
 * what to look at, "unknown" if a later change might not alter the version, or else the version.
 */
void mirror_live(const char *notes, const char *from, const char *to, uint64_t position)
{
	static struct paths paths;
	is_live = true;
	struct tree new = open_tree(from, true), old = open_tree(to, false);
	struct stat witness;
	uint64_t head = log_head(new.folder), reached = 0;
	add_path(&paths, "");
	if (position != 0 && stat(notes, &witness) == 0 && load_sources(note_of(notes, &old, "sources")))
		reached = find_changes(new.folder, old.folder, position, head, witness.st_ino, &paths);
	const struct scope *scope = reached == 0 ? NULL : scope_of(paths);
	enum outcome outcome = update(notes, &old, &new, &scope);
	save_sources(note_of(notes, &old, "sources"));
	bool has_missed = scope != NULL && !has_met_all();
	printf("%" PRIu64 " ", scope == NULL ? head : has_missed ? position : reached);
	if (outcome != STEADY || has_resized || has_missed)
		puts("changing");
	else if (scope != NULL)
		puts("logged");
	else if (!has_version)
		puts("unknown");
	else
		printf("%016" PRIx64 "\n", version);
}

static void count_entry(int folder, const char *name, const char *path, const struct stat *status)
{
	static struct table linked;
	(void)folder, (void)name, (void)path;
	if (IS_LINKED(status)) {
		if (find_row(&linked, status->st_ino) != NULL)
			return;
		put_row(&linked, (struct row){ .inode = status->st_ino });
	}
	add_to_version(status);
}

void print_unchanged(const char *path, uint64_t position)
{
	static struct paths paths;
	int tree = open_folder(path);
	uint64_t reached = find_changes(tree, -1, position, log_head(tree), 0, &paths);
	printf("%" PRIu64 "\n", paths.count == 0 ? reached : 0);
}

void print_version(const char *path)
{
	struct tree tree = open_tree(path, true);
	visit(&tree, NULL, count_entry);
	printf("%016" PRIx64 "\n", version);
}
