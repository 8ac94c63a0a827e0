/* The parts of the library that is preloaded into CRIU: hide.c for a dump, and restore/ for a restore. library.c calls them. */
#pragma once
#include <sys/types.h>

#include "bytes.h"

#pragma GCC visibility push(hidden)

/* hide.c */
int is_hidden_task(pid_t tid);

/* library.c: says why in CRIU's log, and ends CRIU and all that it has restored. */
__attribute__((noreturn, format(printf, 1, 2))) void give_up(const char *format, ...);

/* restore/plan.c */
struct sibling_files {
	/* These are names in the dump's folder. */
	char (*names)[64];
	uint32_t count;
};

extern struct plan {
	/* The steps of all processes, with a STEP_READ for each piece of a sibling's pages. */
	struct bytes steps;
	/* Arrays of const struct connection *, struct sibling_files and new task ids (int32_t), each in step order. */
	struct bytes connections, files, ids;
} plan;

/* Returns 0 if the dump has no crowd. */
int read_plan(void);

/* restore/porter.c */
void start_porter(void);
void let_porter_open_connections(void);
void send_porter_inside(pid_t init);
void pass_channel_to_porter(int channel);
void dismiss_porter(void);

/* restore/make.c: the pids are those of all tasks that CRIU traces, the container's init first. */
void make_crowd(const struct bytes *pids);
/* Returns the pid in `pids` that has the id `inner` inside the container. */
pid_t find_process(const struct bytes *pids, pid_t inner);
/* These are the pids of the new tasks. */
extern struct bytes made;
void release_crowd(void);

/* restore/locks.c */
void take_locks_again(const struct bytes *pids);

#pragma GCC visibility pop
