/*
 * Lists a process's threads, open files or mappings, or the TCP sockets of a network namespace, with fields of the kernel's own structures,
 * by a BPF iterator (Linux 6.1, with BTF). That is many times faster than /proc, which has to find a path or count pages for each. The
 * program only copies words. It runs when its descriptor is read, and is attached to nothing else.
 */
#pragma once
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "btf.h"

#pragma GCC visibility push(hidden)

enum listed { LIST_THREADS, LIST_FILES, LIST_MAPPINGS, LIST_SOCKETS };

struct listing {
	enum listed listed;
	int program;
	size_t words;
};

/*
 * Returns 0 if this kernel cannot run the program. Each path names a word of a row, starting from a task_struct, a file, a
 * vm_area_struct or a tcp_sock: "signal.tty" follows pointers, and yields 0 behind a null pointer. "a|b" is the first that exists,
 * "a|" is 0 if the kernel lacks it, "a:t" casts the pointer a to struct t *, ":t" casts the listed object, and "a@8" is the
 * second word of a. "self" is the listed object's address, and "fd" is a file's descriptor. The first word must differ from row to
 * row. Call forget_types() when all listings are loaded.
 */
int load_listing(struct listing *listing, enum listed listed, const char *const *paths, size_t words);

/* Returns the rows, which the caller frees, or NULL. Sockets are those of the calling thread's network namespace. */
void *list(const struct listing *listing, pid_t pid, size_t *rows);

#pragma GCC visibility pop

/* These make a structure of words and its paths from one table of WORD(name, path). */
#define WORD_FIELD(name, path) uint64_t name;
#define WORD_PATH(name, path) path,
