/* The work that the library does at the moments of a dump and of a restore, in their order. */
#define _GNU_SOURCE
#include "moments.h"

#include <sys/prctl.h>

#include "crowd/library.h"
#include "corrections/corrections.h"
#include "rpc.h"
#include "shortcuts/shortcuts.h"

static void read_on(void)
{
	if (!read_plan(run.folder))
		give_up("Godwit's library in CRIU cannot read the agent's plan; run deploy/setup.sh and restart the agent");
}

/* This runs when CRIU starts, long before the container is frozen. */
__attribute__((constructor)) static void start(void)
{
	const char *lacking = find_private_symbols();
	/* In a wrapper script that starts CRIU, the library does nothing. */
	if (getenv("GODWIT_DUMP") == NULL || criu.get_service_fd == NULL)
		return;
	run = (struct run){ .folder = getenv("GODWIT_DUMP"), .criu = getpid() };
	/* The programs that CRIU starts, such as tar, run without this library. */
	unsetenv("LD_PRELOAD");
	find_agent();
	read_on();
	if (lacking != NULL)
		give_up("this CRIU lacks the symbol %s", lacking);
	if (ENTRY(dump) == NULL)
		return;
	load_hints();
	prepare_short_smaps();
	forget_types();
}

/* All tasks are stopped, and CRIU has not touched them yet. */
static void at_seized(void)
{
	list_seized();
	EACH(struct seized, task, seized) {
		abort_sequence(task);
		note_call(task);
		note_attributes(task);
		note_keys(task);
		note_robust_list(task);
	}
	prove("seized");
}

void put_tasks_back(void)
{
	put_attributes_back();
	put_calls_back();
}

static void at_dumped(void)
{
	put_tasks_back();
	note_due_timers();
	prove("dumped");
}

/*
 * Where huge pages are always on, each page that CRIU fills in would bring 2 MiB of zeros with it: CRIU gives mappings their
 * advice only later. A program with many stacks would outgrow its limit, and the pager could not replace the zeros. So huge pages
 * are off until CRIU restores each process's own setting. `addEmptyParents` in the agent has all pages filled in by then.
 */
static void use_small_pages(void)
{
	if (is_on(SMALL_PAGES) && prctl(PR_SET_THP_DISABLE, 1, 0, 0, 0) != 0)
		give_up("cannot turn huge pages off: %m");
}

static int has_begun, has_crowd;

void begin_restore(void)
{
	if (has_begun)
		return;
	has_begun = 1;
	read_on();
	use_small_pages();
	inherit_segments();
	prepare_inherited_pages();
	prepare_terminals();
	prepare_peer_users();
	prepare_nameless_files();
}

static void at_restored(void)
{
	if (has_crowd)
		let_porter_open_connections();
	if (has_begun && close_gate() && has_its_namespaces())
		prove("restored");
}

/* The tasks have their own rights and seccomp filters, and CRIU only has to let go of them. */
static void at_complete(int agent)
{
	take_locks_again();
	restore_inherited_attributes();
	if (has_crowd)
		make_crowd();
	restore_adjustments();
	fire_due_timers();
	restore_protections();
	restore_attributes();
	interrupt_calls();
	wait_at_gate(agent);
	/* These change memory, or let the tasks' death change it, so they wait until the container belongs to this host. */
	restore_robust_lists();
	remove_segments();
	resume_waits(&made);
	open_gate(&made);
}

void before_moment(const char *moment, int agent)
{
#define IS(name) (strcmp(moment, name) == 0)
	/* Until then CRIU has only traced children of its own, to examine the kernel. */
	if (IS("pre-dump") || IS("pre-restore"))
		run.traced.used = 0;
	if (IS("network-lock") && ENTRY(dump) != NULL)
		at_seized();
	else if (IS("post-dump"))
		at_dumped();
	else if (IS("pre-restore") && (has_crowd = read_crowd()))
		start_porter();
	else if (IS("post-restore"))
		at_restored();
	else if (IS("pre-resume"))
		at_complete(agent);
	else if (IS("post-resume"))
		release_crowd();
}
