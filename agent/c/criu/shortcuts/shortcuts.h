/*
 * Gives CRIU the kernel's own answers by faster ways, where the usual way takes time in proportion to a
 * container's memory, or to the square of its threads or connections. Where a shortcut cannot be sure of its
 * answer, CRIU asks the kernel as usual. These files are a part of the library of corrections.c.
 */
#ifndef GODWIT_SHORTCUTS_H
#define GODWIT_SHORTCUTS_H

#include <stdint.h>
#include <sys/types.h>

#pragma GCC visibility push(hidden)

enum shortcut { SHORT_SMAPS, EPOLL, WAITS, ANSWERS, SCAN, CONNTRACK };

int is_on(enum shortcut shortcut);
/* Only the first reason for each shortcut is noted. */
void does_not_apply(enum shortcut shortcut, const char *why);

/* Opens a file of the dump that belongs in the archive. Returns NOT_ARCHIVED for any other. */
int open_archived(int folder, const char *name, int flags, int mode);
#define NOT_ARCHIVED (-2)

/* Returns a descriptor with the lines of /proc/PID/smaps that CRIU reads, or -1. `folder` is /proc/PID. */
int open_short_smaps(int folder);
/* CRIU opens the same process's map_files next. */
void note_map_files(int descriptor);
/* Tells whether a name in that folder belongs to a mapping without a file, and so does not exist. */
int has_no_file(int folder, const char *name);

/* Takes a descriptor with the lines of smaps, and returns one with corrected lines, or -1 (../guarded-code.c). */
int hide_guarded_code(int folder, int smaps);

/* Notes that a traced thread was told to continue. */
void note_resumed(pid_t pid);

#pragma GCC visibility pop

#endif
