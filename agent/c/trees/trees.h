#pragma once
#define _GNU_SOURCE
#include <limits.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/stat.h>

/* The agent makes the file systems with blocks of this size. */
#define BLOCK_BYTES 4096
#define WHOLE_BLOCKS(bytes) ((uint64_t)(bytes) / BLOCK_BYTES * BLOCK_BYTES)
#define UUID_BYTES 16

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
};

struct row *find_row(const struct table *table, uint64_t inode);
void put_row(struct table *table, struct row row);
uint64_t scrambled(uint64_t number);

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

struct tree open_tree(const char *notes, const char *path, bool is_live);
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
/* Adds all extents below `size` that take room, without flushing the file. */
void add_allocated(struct extents *extents, int file, uint64_t size);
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
};

/* Returns false if the new tree was seen to change meanwhile. The result is then not a consistent snapshot. */
bool compare(const struct tree *old, const struct tree *new, const struct changes *changes);
/* Calls `each` for every entry of a tree, with a descriptor of its parent folder. */
void visit(const struct tree *tree, void (*each)(int folder, const char *name, const char *path, const struct stat *status));

/* ---- the jobs ---- */

void mirror(const char *notes, const char *from, const char *to, bool is_live);
void print_version(const char *notes, const char *path);
/* The arguments are a tree's path, name, UUID and transaction, and the same four of its parent, if it has one. */
void send_tree(const char *notes, char **tree, char **parent);
void print_usage(char **paths, int count);
void receive_tree(const char *path, const char *parent);
