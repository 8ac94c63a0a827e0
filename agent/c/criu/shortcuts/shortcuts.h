/*
 * Shortcuts give CRIU the same answers as the kernel would, but faster, where the usual way is linear in a container's memory or
 * quadratic in its threads or connections. If one is off, or cannot be sure of its answer, CRIU asks the kernel as usual.
 */
#pragma once

#include "../common.h"

/* archive.c: opens a file of the dump that belongs in the archive, and returns NOT_ARCHIVED for any other. */
int open_archived(int folder, const char *name, int flags, int mode);
#define NOT_ARCHIVED (-2)
void end_part(int descriptor);

/* smaps.c */
void prepare_short_smaps(void);
/* Returns a descriptor with the lines of /proc/PID/smaps that CRIU reads, or -1. `folder` is /proc/PID. */
int open_short_smaps(int folder);
/* Tells whether that process surely has no guard pages and no protection keys. */
int has_plain_mappings(void);
/* CRIU opens the same process's map_files next. Returns the descriptor. */
int note_map_files(int descriptor);
/* Tells whether a name in map_files belongs to an anonymous mapping, and so does not exist. */
int has_no_file(int folder, const char *name);
int stat_mapped_file(int folder, const char *name, struct stat64 *found, int flags);

/* epoll.c: tells whether kcmp(2) with these arguments is sure to answer "equal". */
int is_known_equal(const long arguments[6]);

/* waits.c */
void note_resumed(pid_t pid);
pid_t wait_for_likeliest(pid_t pid, int *status, int options, struct rusage *usage);

/* answers.c */
ssize_t send_or_hold(int descriptor, const void *buffer, size_t bytes, int flags);
int send_held_runs(void);
ssize_t receive_or_foresee(int descriptor, void *buffer, size_t bytes, int flags);

/* scan.c */
int scan_briefly(int pagemap, struct scan *scan, int is_sent_by_agent);

/* conntrack.c */
int drops_question(int descriptor, const struct msghdr *message);
int was_question_dropped(int descriptor);

/* in-place.c: CRIU is about to read the mappings of this process. */
void note_layout_file(int folder, pid_t pid);
void examine_layout(const struct layout *layout);
