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

/* libprotobuf-c's field descriptor: the offsets in a message of the value and, for a list, of its length. */
struct field {
	const char *name;
	uint32_t number;
	int label, type;
	unsigned int length_at, value_at;
	const void *message;
};

#define AT(message, offset, type) (*(type *)((char *)(message) + (offset)))

struct layout {
	void **mappings;
	size_t count;
	unsigned int start_at, end_at, status_at;
};

#define START(layout, at) AT((layout)->mappings[at], (layout)->start_at, uint64_t)
#define END(layout, at) AT((layout)->mappings[at], (layout)->end_at, uint64_t)
#define STATUS(layout, at) AT((layout)->mappings[at], (layout)->status_at, uint32_t)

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

void *examine_layout(const void *kind, void *message)
{
	const pid_t pid = coming;
	if (pid == 0 || message == NULL || kind != criu.mm_entry__descriptor)
		return message;
	coming = 0;
	const struct field *(*field_of)(const void *, const char *) = dlsym(RTLD_NEXT, "protobuf_c_message_descriptor_get_field_by_name");
	const struct field *list = field_of(kind, "vmas");
	const struct layout layout = { AT(message, list->value_at, void **), AT(message, list->length_at, size_t),
		                           field_of(list->message, "start")->value_at, field_of(list->message, "end")->value_at,
		                           field_of(list->message, "status")->value_at };
	spare_provisional_places(&layout, pid);
	return message;
}
