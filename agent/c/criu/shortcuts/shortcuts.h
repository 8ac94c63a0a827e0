/*
 * Shortcuts give CRIU the same answers as the kernel would, but faster, where the usual way is linear in a container's
 * memory or quadratic in its threads or connections. If a shortcut cannot be sure of its answer, CRIU asks the kernel
 * as usual. These files are a part of the library of corrections.c.
 */
#ifndef GODWIT_SHORTCUTS_H
#define GODWIT_SHORTCUTS_H

#include <stdint.h>
#include <sys/types.h>

/* Returns the pid whose smaps CRIU read last if it surely has no guard pages, else 0. Also used by ../tracking.c. */
pid_t process_without_guards(void);
/* Tells whether that process has ever written to a mapping. Only ordinary private mappings are known. Ask in rising order. */
enum use { UNKNOWN, UNWRITTEN, WRITTEN } use_of_mapping(uint64_t start, uint64_t end);

#pragma GCC visibility push(hidden)

enum shortcut { SHORT_SMAPS, EPOLL, WAITS, ANSWERS, SCAN, CONNTRACK, MAPPED_FILES, IN_PLACE, OWN_MAPS, FORKS, FDINFO };

int is_on(enum shortcut shortcut);
/* Only the first reason for each shortcut is noted. */
void does_not_apply(enum shortcut shortcut, const char *why);
/* A CRIU that restores has to name the dump's folder, because it has entered the container's root. */
void does_not_apply_in(int folder, enum shortcut shortcut, const char *why);

/* Tells dump files from container files of the same name: CRIU opens the latter relative to the container's root. */
int is_dump_folder(int folder);

/* Opens a file of the dump that belongs in the archive. Returns NOT_ARCHIVED for any other. */
int open_archived(int folder, const char *name, int flags, int mode);
#define NOT_ARCHIVED (-2)

/* Returns a descriptor with the lines of /proc/PID/smaps that CRIU reads, or -1. `folder` is /proc/PID. */
int open_short_smaps(int folder);
/* CRIU opens the same process's map_files next. */
void note_map_files(int descriptor);
/* Tells whether a name in map_files belongs to an anonymous mapping, and so does not exist. */
int has_no_file(int folder, const char *name);

/* Returns a descriptor for a name in map_files or for that file's fdinfo, or -1 if CRIU has to open it as usual. */
int open_mapped_file(int folder, const char *name, int flags);
/* Tells whether CRIU has only borrowed a descriptor that it closes, which then stays open. */
int takes_back(int descriptor);

/* fdinfo.c: CRIU has opened a file of this name. Returns the descriptor. */
int note_fdinfo(const char *name, int descriptor);
void forget_fdinfo(void);
/* Works like read(2). */
ssize_t read_unless_at_end(int descriptor, void *buffer, size_t bytes);

/* Takes a descriptor with the lines of smaps, and returns one with corrected lines, or -1 (../guarded-code.c). */
int hide_guarded_code(int folder, int smaps);

/* Tells whether kcmp(2) with these arguments is sure to answer "equal". */
int is_known_equal(const long arguments[6]);

/* layouts.c: CRIU is about to open this file. */
void note_layout_file(int folder, const char *name);
/* Replaces the content behind a descriptor of /proc/self/maps with a shorter version. Returns the descriptor. */
int shorten_own_maps(int maps);

/* forks.c */
struct clone_args;
void note_program(pid_t pid, uint32_t program);
void note_reserved(void *start, size_t bytes);
void note_pagemap_file(const char *name);
/* Works like clone3(2). */
long fork_lightly(struct clone_args *child, size_t bytes);

/* Notes that a traced thread was told to continue. */
void note_resumed(pid_t pid);

#pragma GCC visibility pop

#endif
