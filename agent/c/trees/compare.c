/*
 * Walks two trees side by side, and says how to change the old one into the new one. Entries are paired by their paths. A
 * renamed file is therefore deleted and made again, which costs little, because its blocks are shared and not copied.
 *
 * The new tree may be that of a running container. So no step follows a symbolic link or opens anything but a regular
 * file or a folder, and whatever vanishes or changes its kind is left for the next comparison.
 */
#include "trees.h"

#include <dirent.h>
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/xattr.h>
#include <unistd.h>

#define DEFAULT_ACL "system.posix_acl_default"
/* XFS shows root each ACL a second time, under a name that begins like this. */
#define ACL_ALIAS "trusted.SGI_ACL_"

/* An entry of a tree. Its mode is 0 if the tree has none of this name. */
struct entry {
	int folder;
	const char *name;
	struct stat status;
};

/* The folder whose entries are being compared, as it is in the old tree. */
struct parent {
	bool has_default_acl, is_touched;
};

/* Columns of the table of new hard-linked inodes: the first path, and the old inode that was kept for it, or 0. */
enum { FIRST_PATH, KEPT_INODE };

static const struct tree *old_tree, *new_tree;
static const struct changes *changes;
static struct table linked, kept;
static bool is_steady, is_partial, needs_all;
static size_t command_count;
/* The entry at hand, relative to the top of both trees. */
static char path[PATH_MAX];

#define SAY(what, ...) say(what, ARGUMENTS(TEXT(PATH, path), ##__VA_ARGS__))
#define TIME(key, value) {key, sizeof(struct time), &(struct time){(value).tv_sec, (value).tv_nsec}}
#define KIND(entry) ((entry)->status.st_mode & S_IFMT)

static void say(enum command command, const struct argument *arguments)
{
	command_count++;
	note_edit(path);
	changes->command(command, arguments);
}

static void lose(void)
{
	if (changes != NULL && changes->loses != NULL)
		changes->loses(path);
}

/* Call this after a failure. It returns only if a running container may have caused it. */
static void note_change(const char *step)
{
	bool is_race =
	    errno == ENOENT || errno == ELOOP || errno == ENOTDIR || errno == ENXIO || errno == EINVAL || errno == ENODATA || errno == EACCES;
	if (!is_race || !new_tree->is_live)
		err(1, "cannot %s /%s", step, path);
	is_steady = false;
	lose();
}

/* Appends a name to the path, and returns the length that it had. */
static size_t enter(const char *name)
{
	size_t length = strlen(path);
	if ((size_t)snprintf(path + length, sizeof path - length, "%s%s", length > 0 ? "/" : "", name) >= sizeof path - length)
		errx(1, "a path is longer than %d bytes: /%.200s", PATH_MAX - 1, path);
	return length;
}

static struct entry look_at(int folder, const char *name)
{
	struct entry entry = { .folder = folder, .name = name };
	if (fstatat(folder, name, &entry.status, AT_SYMLINK_NOFOLLOW) != 0) {
		note_change("look at");
		entry.status.st_mode = 0;
	}
	return entry;
}

/* A scope also has names that only one of the trees has, or neither. */
static struct entry look_for(int folder, const char *name)
{
	struct entry entry = { .folder = folder, .name = name };
	if (fstatat(folder, name, &entry.status, AT_SYMLINK_NOFOLLOW) == 0)
		return entry;
	if (errno != ENOENT)
		err(1, "cannot look at /%s", path);
	return (struct entry){ 0 };
}

/* Opens a regular file or a folder. Returns -1 if it is no longer the same. */
static int open_entry(const struct entry *entry)
{
	struct stat now;
	int opened = openat(entry->folder, entry->name, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY);
	if (opened >= 0 && fstat(opened, &now) == 0) {
		if (now.st_ino == entry->status.st_ino && (now.st_mode & S_IFMT) == KIND(entry))
			return opened;
		errno = ENOENT;
	}
	note_change("open");
	if (opened >= 0)
		close(opened);
	return -1;
}

struct listing {
	int folder, count;
	struct dirent **names;
};

int is_child(const struct dirent *name)
{
	return strcmp(name->d_name, ".") != 0 && strcmp(name->d_name, "..") != 0;
}

static int by_bytes(const struct dirent **one, const struct dirent **other)
{
	return strcmp((*one)->d_name, (*other)->d_name);
}

static struct listing list(const struct entry *entry)
{
	struct listing listing = { .folder = KIND(entry) == S_IFDIR ? open_entry(entry) : -1 };
	if (listing.folder >= 0 && (listing.count = scandirat(listing.folder, ".", &listing.names, is_child, by_bytes)) < 0) {
		note_change("list");
		listing.count = 0;
	}
	return listing;
}

static void end_listing(struct listing *listing)
{
	for (int at = 0; at < listing->count; at++)
		free(listing->names[at]);
	free(listing->names);
	if (listing->folder >= 0)
		close(listing->folder);
}

typedef void visitor(int folder, const char *name, const char *path, const struct stat *status);

/* A folder comes after its entries. */
static void visit_entry(const struct entry *entry, visitor *each)
{
	struct listing listing = list(entry);
	for (int at = 0; at < listing.count; at++) {
		size_t length = enter(listing.names[at]->d_name);
		struct entry child = look_at(listing.folder, listing.names[at]->d_name);
		visit_entry(&child, each);
		path[length] = '\0';
	}
	end_listing(&listing);
	if (KIND(entry) != 0)
		each(entry->folder, entry->name, path, &entry->status);
}

static void visit_scope(const struct entry *entry, const struct scope *scope, visitor *each)
{
	if (scope == NULL || KIND(entry) != S_IFDIR)
		return visit_entry(entry, each);
	int folder = open_entry(entry);
	for (const struct scope *one = scope->first; one != NULL; one = one->next) {
		size_t length = enter(one->name);
		struct entry child = look_for(folder, one->name);
		visit_scope(&child, one, each);
		path[length] = '\0';
	}
	close(folder);
}

void visit(const struct tree *tree, const struct scope *scope, visitor *each)
{
	/* Save the globals, because a comparison may be in progress. */
	char outer_path[PATH_MAX];
	const struct tree *outer_tree = new_tree;
	strcpy(outer_path, path);
	path[0] = '\0';
	new_tree = tree;
	struct entry top = look_at(tree->folder, ".");
	visit_scope(&top, scope, each);
	new_tree = outer_tree;
	strcpy(path, outer_path);
}

static void delete_one(int folder, const char *name, const char *own_path, const struct stat *status)
{
	(void)folder, (void)name, (void)own_path;
	SAY(S_ISDIR(status->st_mode) ? RMDIR : UNLINK);
	lose();
	if (IS_LINKED(status))
		note_unknown_edits();
}

/* ---- extended attributes ---- */

/* Each attribute is its name, a zero, the length of its value as a ssize_t, and the value. */
struct attributes {
	char *packed;
	size_t bytes;
};

struct attribute {
	const char *name, *value;
	ssize_t bytes;
};

/* The attributes of an entry and of all folders above it are in memory at once, and XFS lets each have hundreds of megabytes. */
#define MOST_HELD_MIB 256
static size_t held_bytes;

static struct attributes attributes_of(const struct entry *entry)
{
	static char names[XATTR_LIST_MAX], value[XATTR_SIZE_MAX], place[PATH_MAX];
	struct attributes all = { 0 };
	if (KIND(entry) == 0)
		return all;
	snprintf(place, sizeof place, "/proc/self/fd/%d/%s", entry->folder, entry->name);
	ssize_t length = llistxattr(place, names, sizeof names);
	if (length < 0)
		note_change("list the attributes of");
	if (length <= 0)
		return all;
	FILE *packed = checked(open_memstream(&all.packed, &all.bytes));
	for (char *name = names; name < names + length; name += strlen(name) + 1) {
		if (strncmp(name, ACL_ALIAS, strlen(ACL_ALIAS)) == 0)
			continue;
		ssize_t bytes = lgetxattr(place, name, value, sizeof value);
		if (bytes < 0) {
			note_change("read an attribute of");
			continue;
		}
		if ((held_bytes += strlen(name) + 1 + sizeof bytes + bytes) > MOST_HELD_MIB << 20)
			errx(1, "/%.200s and its folders have more than %d MiB of extended attributes", path, MOST_HELD_MIB);
		fwrite(name, 1, strlen(name) + 1, packed);
		fwrite(&bytes, sizeof bytes, 1, packed);
		fwrite(value, 1, bytes, packed);
	}
	if (ferror(packed) || fclose(packed) != 0)
		errx(1, "no memory");
	return all;
}

static bool next_attribute(const struct attributes *all, size_t *at, struct attribute *one)
{
	if (*at == all->bytes)
		return false;
	one->name = all->packed + *at;
	*at += strlen(one->name) + 1;
	memcpy(&one->bytes, all->packed + *at, sizeof one->bytes);
	one->value = all->packed + *at + sizeof one->bytes;
	*at += sizeof one->bytes + one->bytes;
	return true;
}

/* Without a value, only the name counts. */
static bool has_attribute(const struct attributes *all, struct attribute wanted)
{
	struct attribute one;
	for (size_t at = 0; next_attribute(all, &at, &one);)
		if (strcmp(one.name, wanted.name) == 0)
			return wanted.value == NULL || (one.bytes == wanted.bytes && memcmp(one.value, wanted.value, one.bytes) == 0);
	return false;
}

/* Removes the attributes that the new entry lacks. Returns whether the two lists differ at all. */
static bool remove_attributes(const struct attributes *old, const struct attributes *new)
{
	bool differs = false;
	struct attribute one;
	for (size_t at = 0; next_attribute(old, &at, &one);)
		if (!has_attribute(new, (struct attribute){ .name = one.name })) {
			SAY(REMOVE_XATTR, TEXT(XATTR_NAME, one.name));
			differs = true;
		}
	for (size_t at = 0; next_attribute(new, &at, &one);)
		differs |= !has_attribute(old, one);
	return differs;
}

/* Writes and chown clear file capabilities and set-id bits, so everything is set again, in this order. */
static void set_status(const struct stat *status, const struct attributes *attributes)
{
	SAY(CHOWN, NUMBER(UID, status->st_uid), NUMBER(GID, status->st_gid));
	struct attribute one;
	for (size_t at = 0; next_attribute(attributes, &at, &one);)
		SAY(SET_XATTR, TEXT(XATTR_NAME, one.name), { XATTR_DATA, one.bytes, one.value });
	if (!S_ISLNK(status->st_mode))
		SAY(CHMOD, NUMBER(MODE, status->st_mode & 07777));
	/* No receiver can set the ctime, but btrfs wants one. */
	SAY(UTIMES, TIME(ATIME, status->st_atim), TIME(MTIME, status->st_mtim), TIME(CTIME, status->st_mtim));
}

static bool has_same_status(const struct stat *old, const struct stat *new)
{
	return old->st_mode == new->st_mode && old->st_uid == new->st_uid &&
	       old->st_gid == new->st_gid &&memcmp(&old->st_mtim, &new->st_mtim, sizeof old->st_mtim) == 0 &&
	       memcmp(&old->st_atim, &new->st_atim, sizeof old->st_atim) == 0;
}

/* ---- entries ---- */

/* Call before adding or deleting an entry. The default ACL, which new ones would inherit, is removed until later. */
static void touch(struct parent *parent, size_t parent_length)
{
	if (parent->has_default_acl)
		changes->command(REMOVE_XATTR, ARGUMENTS({ PATH, parent_length, path }, TEXT(XATTR_NAME, DEFAULT_ACL)));
	*parent = (struct parent){ .is_touched = true };
}

static const char *target_of(const struct entry *link, char target[PATH_MAX])
{
	ssize_t length = readlinkat(link->folder, link->name, target, PATH_MAX - 1);
	if (length < 0) {
		note_change("read the link");
		return ".";
	}
	target[length] = '\0';
	return target;
}

static bool can_become(const struct entry *old, const struct entry *new)
{
	static char before[PATH_MAX], after[PATH_MAX];
	if (KIND(old) != KIND(new) || old->status.st_rdev != new->status.st_rdev || find_row(&kept, old->status.st_ino) != NULL)
		return false;
	return KIND(new) != S_IFLNK || strcmp(target_of(old, before), target_of(new, after)) == 0;
}

static void make(const struct entry *new)
{
	static char target[PATH_MAX];
	mode_t kind = KIND(new);
	if (kind == S_IFLNK) {
		const char *text = target_of(new, target);
		SAY(SYMLINK, NUMBER(INO, 0), TEXT(PATH_LINK, text));
	} else if (kind == S_IFREG || kind == S_IFDIR)
		SAY(kind == S_IFREG ? MKFILE : MKDIR, NUMBER(INO, 0));
	else
		SAY(kind == S_IFIFO    ? MKFIFO
		    : kind == S_IFSOCK ? MKSOCK
		                       : MKNOD,
		    NUMBER(INO, 0), NUMBER(RDEV, new->status.st_rdev), NUMBER(MODE, new->status.st_mode));
}

/* Returns whether it has changed anything. */
static bool compare_content(const struct entry *old, const struct entry *new)
{
	uint64_t old_size = KIND(old) == 0 ? 0 : old->status.st_size, size = new->status.st_size;
	/* A partial last block is sent whole, so that no file system has to pad it with zeros. */
	uint64_t kept_size = old_size == size ? size : WHOLE_BLOCKS(MIN(old_size, size));
	int source = size == 0 ? -1 : open_entry(new);
	if (size > 0 && source < 0)
		return false;
	if (kept_size != old_size)
		SAY(TRUNCATE, NUMBER(SIZE, kept_size));
	if (kept_size != size)
		SAY(TRUNCATE, NUMBER(SIZE, size));
	if (size == 0)
		return old_size > 0;
	bool is_touched = changes->before_content != NULL && changes->before_content(path, source, &new->status);

	struct extents before = { 0 }, after = extents_of(source, size);
	if (kept_size > 0) {
		int file = open_entry(old);
		before = extents_of(file, kept_size);
		close(file);
	}
	struct extents parts = differences(&before, &after);
	if (parts.count > 0)
		changes->content(path, source, &new->status, &parts);
	close(source);
	free(before.list);
	free(after.list);
	free(parts.list);
	return is_touched || parts.count > 0 || old_size != size;
}

static void compare_names(struct entry *old, const struct entry *new, const struct scope *scope, struct parent *parent,
                          size_t parent_length);

/* Like `compare_children`, for those in the scope only. */
static bool compare_scope(const struct entry *old, const struct entry *new, const struct scope *scope, bool has_default_acl)
{
	struct parent self = { .has_default_acl = has_default_acl };
	int after = open_entry(new);
	if (after < 0)
		return false;
	int before = open_entry(old);
	for (const struct scope *one = scope->first; one != NULL; one = one->next) {
		size_t length = enter(one->name);
		struct entry old_child = look_for(before, one->name), new_child = look_for(after, one->name);
		if (KIND(&old_child) != 0 || KIND(&new_child) != 0)
			compare_names(&old_child, &new_child, one, &self, length);
		path[length] = '\0';
	}
	close(before);
	close(after);
	return self.is_touched;
}

/* Returns whether it has made or deleted an entry. */
static bool compare_children(const struct entry *old, const struct entry *new, bool has_default_acl)
{
	struct parent self = { .has_default_acl = has_default_acl };
	struct listing before = list(old), after = list(new);
	for (int at_old = 0, at_new = 0; at_old < before.count || at_new < after.count;) {
		int order = at_old == before.count  ? 1
		            : at_new == after.count ? -1
		                                    : strcmp(before.names[at_old]->d_name, after.names[at_new]->d_name);
		const char *name = order <= 0 ? before.names[at_old]->d_name : after.names[at_new]->d_name;
		size_t length = enter(name);
		struct entry old_child = order <= 0 ? look_at(before.folder, name) : (struct entry){ 0 };
		struct entry new_child = order >= 0 ? look_at(after.folder, name) : (struct entry){ 0 };
		compare_names(&old_child, &new_child, NULL, &self, length);
		path[length] = '\0';
		at_old += order <= 0;
		at_new += order >= 0;
	}
	end_listing(&before);
	end_listing(&after);
	return self.is_touched;
}

static bool meet(const struct entry *new)
{
	return changes->meets == NULL || changes->meets(path, &new->status);
}

/* The old entry is of the same kind as the new one, or has just been made and counts as missing. */
static void compare_inodes(const struct entry *old, const struct entry *new, const struct scope *scope)
{
	if (!meet(new) || KIND(old) == 0)
		scope = NULL;
	struct origin origin = origin_of(new_tree, &new->status);
	struct origin old_origin = { 0 };
	if (KIND(old) != 0)
		old_origin = origin_of(old_tree, &old->status);
	bool is_touched = false;
	if (KIND(new) == S_IFDIR || origin.inode == 0 || memcmp(&origin, &old_origin, sizeof origin) != 0) {
		struct attributes before = attributes_of(old), after = attributes_of(new);
		is_touched = remove_attributes(&before, &after) || KIND(old) == 0 || !has_same_status(&old->status, &new->status);
		struct attribute acl = { .name = DEFAULT_ACL };
		bool has_acl = has_attribute(&before, acl) && has_attribute(&after, acl);
		if (KIND(new) == S_IFDIR)
			is_touched |= scope == NULL ? compare_children(old, new, has_acl) : compare_scope(old, new, scope, has_acl);
		else if (KIND(new) == S_IFREG)
			is_touched |= compare_content(old, new);
		if (is_touched)
			set_status(&new->status, &after);
		held_bytes -= before.bytes + after.bytes;
		free(before.packed);
		free(after.packed);
	}
	/* If the entry changed or vanished meanwhile, its copy is incomplete. */
	if (!is_steady)
		origin = (struct origin){ 0 };
	if (changes->done != NULL)
		changes->done(path, &new->status, origin, is_touched ? NULL : &old->status);
}

static void replace_or_keep(struct entry *old, const struct entry *new, const struct scope *scope, struct parent *parent,
                            size_t parent_length)
{
	bool has_links = IS_LINKED(&new->status);
	const struct row *first = has_links ? find_row(&linked, new->status.st_ino) : NULL;
	if (first != NULL && KIND(old) != 0 && first->values[KEPT_INODE] == old->status.st_ino)
		return (void)meet(new);
	bool is_kept = first == NULL && KIND(new) != 0 && can_become(old, new);
	if (!is_kept) {
		touch(parent, parent_length);
		visit_entry(old, delete_one);
		*old = (struct entry){ 0 };
	}
	if (KIND(new) == 0)
		return;
	if (first != NULL) {
		const char *first_path = (const char *)(uintptr_t)first->values[FIRST_PATH];
		SAY(LINK, TEXT(PATH_LINK, first_path));
		meet(new);
		return;
	}
	if (!is_kept)
		make(new);
	else if (KIND(old) != S_IFDIR && old->status.st_nlink > 1)
		put_row(&kept, (struct row){ .inode = old->status.st_ino });
	if (has_links)
		put_row(&linked, (struct row){ new->status.st_ino, { (uintptr_t)checked(strdup(path)), old->status.st_ino } });
	bool was_steady = is_steady;
	is_steady = true;
	compare_inodes(old, new, scope);
	is_steady &= was_steady;
}

/* Only a walk of the whole tree finds the other names of a file. */
static void compare_names(struct entry *old, const struct entry *new, const struct scope *scope, struct parent *parent,
                          size_t parent_length)
{
	bool has_links = IS_LINKED(&old->status) || IS_LINKED(&new->status);
	if ((needs_all |= has_links && is_partial))
		return;
	size_t before = command_count;
	replace_or_keep(old, new, scope, parent, parent_length);
	if (has_links && command_count > before)
		note_unknown_edits();
}

enum outcome compare(const struct tree *old, const struct tree *new, const struct scope *scope, const struct changes *given)
{
	is_partial = scope != NULL;
	needs_all = false;
	old_tree = old;
	new_tree = new;
	changes = given;
	is_steady = true;
	struct entry old_top = { 0 }, new_top = look_at(new->folder, ".");
	if (old->folder >= 0)
		old_top = look_at(old->folder, ".");
	compare_inodes(&old_top, &new_top, scope);
	return needs_all ? NEEDS_ALL : is_steady ? STEADY : UNSTEADY;
}
