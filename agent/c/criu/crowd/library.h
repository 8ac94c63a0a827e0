/* The crowd's parts of the library in CRIU: hide.c for a dump, and restore/ for a restore. */
#pragma once
#include <sys/types.h>

#include <dirent.h>

#include "../report.h"
#include "../../crowd/steps.h"

/* hide.c */
int is_hidden_task(pid_t tid);
struct dirent64 *next_without_crowd(DIR *folder);
/* Takes a file that CRIU has opened, and returns it or a filtered copy. */
int without_crowd(int folder, const char *path, int opened);

/* restore/steps.c */
struct sibling_files {
	/* These are names in the dump's folder. */
	char (*names)[64];
	uint32_t count;
};

extern struct arrival {
	/* The steps of all processes, with a STEP_READ for each piece of a sibling's pages. */
	struct bytes steps;
	/* Arrays of const struct connection *, struct sibling_files and new task ids (int32_t), each in step order. */
	struct bytes connections, files, ids;
} arrival;

/* Returns 0 if the dump has no crowd. */
int read_crowd(void);

/* restore/porter.c */
void start_porter(void);
void let_porter_open_connections(void);
void send_porter_inside(pid_t init);
void pass_channel_to_porter(int channel);
void dismiss_porter(void);

/* restore/make.c */
void make_crowd(void);
/* These are the pids of the new tasks. */
extern struct bytes made;
void release_crowd(void);
