#pragma once
#define _GNU_SOURCE
#include <dirent.h>
#include <limits.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/stat.h>

/* The agent makes the file systems with blocks of this size. */
#define BLOCK_BYTES 4096
#define WHOLE_BLOCKS(bytes) ((uint64_t)(bytes) / BLOCK_BYTES * BLOCK_BYTES)
#define UUID_BYTES 16
#define IS_LINKED(status) ((status)->st_mode != 0 && !S_ISDIR((status)->st_mode) && (status)->st_nlink > 1)

/* ---- main.c ---- */

void *checked(void *memory);
/* Opens a folder, and does not follow a symbolic link at the end of the path. */
int open_folder(const char *path);

/* ---- commands: they change one tree into another. Their numbers are those of btrfs's send stream (fs/btrfs/send.h). ---- */

enum command {
	SUBVOL = 1,
	SNAPSHOT,
	MKFILE,
	MKDIR,
	MKNOD,
	MKFIFO,
	MKSOCK,
	SYMLINK,
	RENAME,
	LINK,
	UNLINK,
	RMDIR,
	SET_XATTR,
	REMOVE_XATTR,
	WRITE,
	CLONE,
	TRUNCATE,
	CHMOD,
	CHOWN,
	UTIMES,
	END,
	FALLOCATE = 23,
	FILEATTR,
};

enum key {
	UUID = 1,
	CTRANSID,
	INO,
	SIZE,
	MODE,
	UID,
	GID,
	RDEV,
	CTIME,
	MTIME,
	ATIME,
	XATTR_NAME = 13,
	XATTR_DATA,
	PATH,
	PATH_TO,
	PATH_LINK,
	FILE_OFFSET,
	DATA,
	CLONE_UUID,
	CLONE_CTRANSID,
	CLONE_PATH,
	CLONE_OFFSET,
	CLONE_LEN,
	FALLOCATE_MODE,
};

/* A list of these ends with the key 0. */
struct argument {
	int key;
	size_t bytes;
	const void *data;
};

struct __attribute__((packed)) time {
	int64_t seconds;
	uint32_t nanoseconds;
};

#define ARGUMENTS(...) ((const struct argument[]){__VA_ARGS__, {0}})
#define NUMBER(key, value) {key, sizeof(uint64_t), (uint64_t[]){value}}
#define TEXT(key, text) {key, strlen(text), text}

/* ---- stream.c ---- */

void write_head(void);
void write_command(enum command command, const struct argument *arguments);
void read_head(void);
/* The arguments are valid until the next call. */
enum command read_command(const struct argument **arguments);

/* These three end the program if the argument is missing or has a wrong length. Use 0 for any length. */
const struct argument *argument(const struct argument *arguments, enum key key, size_t bytes);
uint64_t number_argument(const struct argument *arguments, enum key key);
char *path_argument(const struct argument *arguments, enum key key, char path[PATH_MAX]);

/* ---- apply.c: paths are relative to the working folder ---- */

/* Carries out any command but those that begin and end a stream, and CLONE. */
void apply(enum command command, const struct argument *arguments);
/* Returns a descriptor for writing, which stays open until the next call of either function. */
int opened_for_writing(const char *path);

/* ---- table.c: a hash table whose keys are inode numbers ---- */

struct row {
	uint64_t inode;
	uint64_t values[3];
};

struct table {
	struct row *rows;
	size_t room, count;
	bool is_mapped;
};

struct row *find_row(const struct table *table, uint64_t inode);
void put_row(struct table *table, struct row row);
void remove_row(struct table *table, uint64_t inode);
bool write_row(FILE *file, const struct row *row);
void clear_table(struct table *table);
uint64_t scrambled(uint64_t number);

/* ---- scope.c ---- */

/* With more changes than this, a walk of the whole tree is about as fast. */
#define MOST_PATHS 20000

struct paths {
	char **list;
	size_t count;
};

/* An entry to look at, with those below it in the order of their names. A null pointer stands for all entries. */
struct scope {
	const char *name;
	struct scope *first, *last, *next;
};

void add_path(struct paths *paths, const char *path);
const struct scope *scope_of(struct paths paths);
const struct scope *open_sheet(const char *path);
/* Returns whether it has added the path to the sheet. */
bool note_edit(const char *path);
/* Call this for a change that also shows at other paths, as that of a file with hard links does. */
void note_unknown_edits(void);
void close_sheet(void);

/* ---- log.c ---- */

/* Returns the position at which the log of this folder's file system goes on. Call it first. */
uint64_t log_head(int folder);
/* Returns the position from which a mount after a power cut would replay the log. */
uint64_t log_tail(void);
/* Adds a row with the number and generation of each inode. Returns the position for the next reading, or 0 if it has failed. */
uint64_t read_log(uint64_t from, uint64_t to, struct table *inodes);

/* ---- changed.c ---- */

/*
 * Adds the paths at which the live tree has changed between two positions, and returns what `read_log` does. Names that have
 * gone are found only with a `mirror`, which may be -1. `witness` is 0, or an inode that is known to have changed: a log in
 * which it is not found has a format that we do not understand.
 */
uint64_t find_changes(int tree, int mirror, uint64_t from, uint64_t to, uint64_t witness, struct paths *paths);
void note_met(uint64_t inode);
/* Returns false if a changed inode was renamed before the comparison came to it. */
bool has_met_all(void);

/* ---- sources.c ---- */

/* Returns a hash of a path, which is no inode's number. */
uint64_t key_of(const char *path);
bool is_source(const char *path, uint64_t inode);
void note_source(const char *path, const struct stat *status);
void forget_source(const char *path);
bool load_sources(const char *path);
void clear_sources(void);
void save_sources(const char *path);

/* ---- origins.c ---- */

/* Two files with the same origin are equal. The inode 0 stands for a file whose origin is not known. */
struct origin {
	uint64_t inode, changed_ns;
};

struct tree {
	/* This is -1 for the empty tree that a full stream begins with. */
	int folder;
	bool is_live;
	struct table origins;
};

struct tree open_tree(const char *path, bool is_live);
/* Returns the path of one of a tree's tables, which is valid until the next call. */
const char *note_of(const char *notes, const struct tree *tree, const char *kind);
/* Loading the table pays off only for a walk of the whole tree. */
void load_origins(const char *notes, struct tree *tree);
/* Call this before a tree is changed without a new table. */
void outlast_origins(const char *notes, const struct tree *tree);
struct origin origin_of(const struct tree *tree, const struct stat *file);
void note_origin(struct table *origins, const struct stat *copy, struct origin origin);
void forget_origins(const char *notes, const struct tree *tree);
void save_origins(const char *notes, const struct tree *tree, const struct table *origins);
uint64_t changed_ns(const struct stat *file);
int64_t age_ms(const struct stat *file);
/* Waits for the clock to tick, so that any later change gives a file a new ctime. */
void wait_for_tick(void);

/* ---- extents.c ---- */

#define HOLE 0
#define NOT_PLACED UINT64_MAX

struct extent {
	uint64_t offset, bytes;
	/* This is an address on the disk, HOLE or NOT_PLACED. */
	uint64_t address;
};

struct extents {
	struct extent *list;
	size_t count, room;
};

/* Flushes the file, and lists its data extents below `size`. The caller frees the list. */
struct extents extents_of(int file, uint64_t size);
/* Adds all extents that take room, also beyond the end, without flushing the file. */
void add_allocated(struct extents *extents, int file);
/* Lists the parts of `new`, holes included, whose blocks are not those of `old`. */
struct extents differences(const struct extents *old, const struct extents *new);

/* ---- compare.c ---- */

/* The comparison of two trees tells these functions how to change the old one into the new one. */
struct changes {
	void (*command)(enum command command, const struct argument *arguments);
	/* The file has the right size already. These parts of it must become those of `source`. */
	void (*content)(const char *path, int source, const struct stat *status, const struct extents *parts);
	/* If this is set, it is called before the blocks of a file are looked at, and returns whether it has touched the file. */
	bool (*before_content)(const char *path, int source, const struct stat *status);
	/* If this is set, it is called when an entry is complete. `untouched` is the old one, if nothing was done to it. */
	void (*done)(const char *path, const struct stat *status, struct origin origin, const struct stat *untouched);
	/* If this is set, it is called for each entry of the new tree. It returns false if the scope does not hold below it. */
	bool (*meets)(const char *path, const struct stat *status);
	/* If this is set, it is called for an entry that is deleted, or changes while it is read. */
	void (*loses)(const char *path);
};

/* UNSTEADY means that the new tree was seen to change meanwhile. NEEDS_ALL means that hard links in the scope were left out. */
enum outcome { STEADY, UNSTEADY, NEEDS_ALL };

/* Notes the paths that differ in the sheet. */
enum outcome compare(const struct tree *old, const struct tree *new, const struct scope *scope, const struct changes *changes);
int is_child(const struct dirent *name);
/* Calls `each` for every entry of a tree, with a descriptor of its parent folder. */
void visit(const struct tree *tree, const struct scope *scope,
           void (*each)(int folder, const char *name, const char *path, const struct stat *status));

/* ---- the jobs ---- */

void mirror_still(const char *notes, const struct scope *scope, const char *from, const char *to);
void mirror_live(const char *notes, const char *from, const char *to, uint64_t position);
void print_version(const char *path);
void print_unchanged(const char *path, uint64_t position);
void list_differences(const char *notes, const struct scope *scope, const char *path, const char *parent);
/* The arguments are a tree's path, name, UUID and transaction, and the same four of its parent, if it has one. */
void send_tree(const char *notes, const struct scope *scope, char **tree, char **parent);
void print_usage(char **paths, int count);
void settle(const char *path);
void receive_tree(const char *path, const char *parent);
