/* The kinds of operation, and how often each is chosen. */
#include "churn.h"

const struct kind kinds[] = {
	{ "busy", 0, NULL }, /* The first process changes its busy pages at every step. */
	{ "read", 60, op_read },
	{ "write", 120, op_write },
	{ "poke", 80, op_poke },
	{ "ballast", 10, op_ballast },
	{ "mmap", 50, op_mmap },
	{ "munmap", 15, op_munmap },
	{ "mprotect", 30, op_mprotect },
	{ "protect-none", 8, op_protect_none },
	{ "protect-exec", 6, op_protect_exec },
	{ "remap-move", 15, op_remap_move },
	{ "remap-grow", 12, op_remap_grow },
	{ "remap-shrink", 8, op_remap_shrink },
	{ "remap-back", 25, op_remap_back },
	{ "remap-dontunmap", 8, op_remap_dontunmap },
	{ "remap-busy", 1, op_remap_busy },
	{ "remap-tail", 3, op_remap_tail },
	{ "brk", 10, op_brk },
	{ "dontneed", 25, op_dontneed },
	{ "free", 10, op_free },
	{ "remove", 8, op_remove },
	{ "wipeonfork", 8, op_wipeonfork },
	{ "dontfork", 8, op_dontfork },
	{ "populate", 10, op_populate },
	{ "pageout", 12, op_pageout },
	{ "huge", 2, op_huge },
	{ "huge-zero", 2, op_huge_zero },
	{ "collapse", 1, op_collapse },
	{ "guard", 6, op_guard },
	{ "guard-file", 3, op_guard_file },
	{ "guard-shared", 3, op_guard_shared },
	{ "guard-remove", 8, op_guard_remove },
	{ "clear-refs", 2, op_clear_refs },
	{ "shared-anonymous", 3, op_shared_anonymous },
	{ "memfd", 3, op_memfd },
	{ "system-v", 3, op_system_v },
	{ "unlinked", 2, op_unlinked },
	{ "map-private", 8, op_map_private },
	{ "map-shared", 8, op_map_shared },
	{ "map-briefly", 8, op_map_briefly },
	{ "file-write", 15, op_file_write },
	{ "file-read", 8, op_file_read },
	{ "truncate", 3, op_truncate },
	{ "hole", 4, op_hole },
	{ "rename", 3, op_rename },
	{ "direct-read", 15, op_direct_read },
	{ "direct-write", 5, op_direct_write },
	{ "aio-read", 20, op_aio_read },
	{ "aio-write", 5, op_aio_write },
	{ "aio-reap", 20, op_aio_reap },
	{ "vmsplice", 10, op_vmsplice },
	{ "vm-writev", 8, op_vm_writev },
	{ "proc-mem", 8, op_proc_mem },
	{ "thread", 6, op_thread },
	{ "fork", 4, op_fork },
};
const int kind_count = COUNT(kinds);
_Static_assert(COUNT(kinds) <= MAX_KINDS, "the world counts each kind");

int current_kind;
static bool is_off[MAX_KINDS];

/* Switches off the kind with this name, and those whose name continues it after a hyphen. Tells whether any has. */
bool switch_off(const char *name)
{
	bool is_known = false;
	size_t length = strlen(name);
	for (int kind = 0; kind < kind_count; kind++)
		if (strncmp(kinds[kind].name, name, length) == 0 && strchr("-", kinds[kind].name[length]) != NULL)
			is_known = is_off[kind] = true;
	return is_known;
}

bool is_on(const char *name)
{
	for (int kind = 0; kind < kind_count; kind++)
		if (strcmp(kinds[kind].name, name) == 0)
			return !is_off[kind];
	return false;
}

void run_any_kind(void)
{
	int total = 0, kind = 0;
	for (int at = 0; at < kind_count; at++)
		total += kinds[at].weight;
	for (int left = below(total); left >= kinds[kind].weight; kind++)
		left -= kinds[kind].weight;
	if (is_off[kind])
		return;
	current_kind = kind;
	enum outcome outcome = kinds[kind].run();
	world->done[kind] += outcome == DONE;
	world->lacking[kind] += outcome == LACKING;
}
