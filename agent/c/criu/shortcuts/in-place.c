/*
 * Inspects each process's mappings when a restoring CRIU reads them, which it does before it forks.
 *
 * If a dump has a parent or a pager, CRIU first creates each private mapping in a temporary area. The mapping is then
 * copied into each forked child, and finally moved or unmapped. Only mappings with private pages need that, and most
 * library mappings have none. Here those get the status of shared mappings, which CRIU creates once, at their final
 * address. Their flags still say that they are private. If the dump had a page for one of them, CRIU would refuse it.
 */
#define _GNU_SOURCE
#include <stdio.h>

#include "../dump-file.h"
#include "shortcuts.h"

/* These are fields of a pagemap's messages. */
enum { RUN_ADDRESS = 1, RUN_PAGES = 2 };
/* A process holds a descriptor for every in-place mapping's file at the same time. */
#define MAX_IN_PLACE 512

/* CRIU is about to read the mappings of this process. */
static pid_t coming;
static int dump_folder;

void note_layout_file(int folder, pid_t pid)
{
	coming = is_on(IN_PLACE) ? pid : 0;
	dump_folder = folder;
}

static void spare_provisional_places(const struct layout *layout, pid_t pid)
{
	char name[32];
	struct dump_file pagemap;
	uint64_t run[MAX_FIELDS];
	snprintf(name, sizeof(name), "pagemap-%d.img", pid);
	if (!read_dump_file(&pagemap, dump_folder, name))
		return;
	/* Skip the header message. Mappings and runs of pages are both sorted by address. */
	int has_run = next_message(&pagemap, run) && next_message(&pagemap, run);
	for (size_t at = 0, spared = 0; at < layout->count; at += 1) {
		while (has_run && run[RUN_ADDRESS] + run[RUN_PAGES] * PAGE <= START(layout, at))
			has_run = next_message(&pagemap, run);
		if (STATUS(layout, at) != (REGULAR | FILE_PRIVATE) || (has_run && run[RUN_ADDRESS] < END(layout, at)))
			continue;
		if (spared++ < MAX_IN_PLACE)
			STATUS(layout, at) = REGULAR | FILE_SHARED | NO_PROT_WRITE;
		else
			does_not_apply(IN_PLACE, "a process has very many mappings of files");
	}
	free(pagemap.data);
}

void examine_layout(const struct layout *layout)
{
	const pid_t pid = coming;
	coming = 0;
	if (pid != 0)
		spare_provisional_places(layout, pid);
}
