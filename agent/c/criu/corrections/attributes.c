/*
 * Preserves task attributes that CRIU does not know, mostly hardening settings. Only a task whose hints are unusual is queried,
 * because each query takes two ptrace stops. The restored task sets the attribute itself, with its own privileges.
 */
#define _GNU_SOURCE
#include <cpuid.h>
#include <sys/prctl.h>

#include "corrections.h"

/* Older headers lack these. */
enum { SET_MDWE = 65, GET_MDWE, SET_MEMORY_MERGE, GET_MEMORY_MERGE };
enum { GET_REGISTER_PERMISSION = 0x1022, REQUEST_REGISTERS, TILE_SHAPES = 17, TILE_DATA };

/* Sleepers and checkpoints store these numbers. */
enum attribute {
	NO_NEW_CODE,
	MERGING,
	STORE_BYPASS,
	INDIRECT_BRANCHES,
	MACHINE_CHECKS,
	NO_COUNTER,
	LOCKING,
	TILES,
	PERSONALITY,
	IGNORES_TRAPS,
	ATTRIBUTE_COUNT
};

static const struct setter {
	const char *what;
	/* The value is the argument after `count` others. */
	uint64_t call, count, words[2];
	/* The attribute needs a CPU or kernel feature that the target may lack, so a failure to set it is ignored. */
	int is_optional;
} setters[ATTRIBUTE_COUNT] = {
	[NO_NEW_CODE] = { "PR_SET_MDWE", SYS_prctl, 1, { SET_MDWE }, 0 },
	[MERGING] = { "PR_SET_MEMORY_MERGE", SYS_prctl, 1, { SET_MEMORY_MERGE }, 1 },
	[STORE_BYPASS] = { "PR_SPEC_STORE_BYPASS", SYS_prctl, 2, { PR_SET_SPECULATION_CTRL, PR_SPEC_STORE_BYPASS }, 1 },
	[INDIRECT_BRANCHES] = { "PR_SPEC_INDIRECT_BRANCH", SYS_prctl, 2, { PR_SET_SPECULATION_CTRL, PR_SPEC_INDIRECT_BRANCH }, 1 },
	[MACHINE_CHECKS] = { "PR_MCE_KILL", SYS_prctl, 2, { PR_MCE_KILL, PR_MCE_KILL_SET }, 0 },
	[NO_COUNTER] = { "PR_SET_TSC", SYS_prctl, 1, { PR_SET_TSC }, 0 },
	[LOCKING] = { "mlockall", SYS_mlockall, 0, { 0 }, 0 },
	[TILES] = { "the permission for AMX", SYS_arch_prctl, 1, { REQUEST_REGISTERS }, 0 },
	[PERSONALITY] = { "personality", SYS_personality, 0, { 0 }, 0 },
	[IGNORES_TRAPS] = { .what = "SIGTRAP" },
};

/* A negative value is the error of a kernel that has no such attribute. */
static void note(const struct seized *task, enum attribute which, long value, long usual)
{
	if (value >= 0 && value != usual)
		report("note attribute %d %d %ld", task->inner, which, value);
}

static long speculation_of(struct tracee *tracee, int kind)
{
	const long state = CALL(tracee, SYS_prctl, PR_GET_SPECULATION_CTRL, kind);
	return state > 0 && (state & PR_SPEC_PRCTL) != 0 ? state & ~PR_SPEC_PRCTL : PR_SPEC_ENABLE;
}

static void note_of_thread(struct seized *task)
{
	note(task, STORE_BYPASS, speculation_of(&task->tracee, PR_SPEC_STORE_BYPASS), PR_SPEC_ENABLE);
	note(task, INDIRECT_BRANCHES, speculation_of(&task->tracee, PR_SPEC_INDIRECT_BRANCH), PR_SPEC_ENABLE);
	note(task, MACHINE_CHECKS, CALL(&task->tracee, SYS_prctl, PR_MCE_KILL_GET), PR_MCE_KILL_DEFAULT);
	note(task, NO_COUNTER, forbids_counter(task->hints) ? PR_TSC_SIGSEGV : 0, 0);
	if (task->hints != NULL)
		note(task, PERSONALITY, (long)task->hints->personality, (long)task->hints->first_personality);
}

static void note_of_process(struct seized *task)
{
	note(task, MERGING, CALL(&task->tracee, SYS_prctl, GET_MEMORY_MERGE), 0);
	note(task, NO_NEW_CODE, CALL(&task->tracee, SYS_prctl, GET_MDWE), 0);
	note(task, LOCKING, future_locking(task->hints), 0);
}

static int has_tiles(void)
{
	static unsigned int components;
	unsigned int unused;
	if (components == 0)
		__get_cpuid_count(0xd, 0, &components, &unused, &unused, &unused);
	return components >> TILE_DATA & 1;
}

static void note_tiles(struct seized *task)
{
	struct tracee *tracee = &task->tracee;
	struct extended_registers *registers = save_extended(tracee->tid);
	uint64_t allowed = 0;
	if (registers != NULL && (components_in_use(registers->area) & (1 << TILE_SHAPES | 1 << TILE_DATA)) != 0)
		report("refused thread %d has values in its AMX registers; try again when it has released them", task->inner);
	free(registers);
	if (tracee->tid == tracee->pid && CALL_WITH(tracee, allowed, SYS_arch_prctl, GET_REGISTER_PERMISSION, scratch_of(tracee)) == 0)
		note(task, TILES, allowed >> TILE_DATA & 1 ? TILE_DATA : 0, 0);
}

/* CRIU's code in a process ends with a trap, and the kernel then stops ignoring SIGTRAP for that process, on both hosts. */
static struct bytes trap_ignorers;

static void note_traps(const struct seized *task)
{
	if ((task->ignored_signals & bit_of(SIGTRAP)) == 0)
		return;
	note(task, IGNORES_TRAPS, 1, 0);
	append(&trap_ignorers, &task->tracee.pid, sizeof(pid_t));
}

/* The agent may still be copying the stack, so the sigaction gets its own page: write-only, to merge with no other mapping. */
static long ignore_traps(struct tracee *task)
{
	const uint64_t handler = (uintptr_t)SIG_IGN;
	const long action = CALL(task, SYS_mmap, 0, PAGE, PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, ~0ULL, 0);
	if (action < 0)
		return action;
	long result = CALL(task, SYS_rt_sigaction, SIGTRAP, 0, action, 8);
	if (result == 0)
		result = write_memory(task->pid, action, &handler, sizeof(handler)) ? CALL(task, SYS_rt_sigaction, SIGTRAP, action, 0, 8) : -EFAULT;
	CALL(task, SYS_munmap, action, PAGE);
	return result;
}

void put_attributes_back(void)
{
	EACH(const pid_t, pid, trap_ignorers) {
		struct tracee task = { .pid = *pid, .tid = *pid };
		if (read_state(&task))
			ignore_traps(&task);
	}
	trap_ignorers.used = 0;
}

void note_attributes(struct seized *task)
{
	if (!is_on(ATTRIBUTES))
		return;
	if (is_unusual_thread(task->hints))
		note_of_thread(task);
	if (task->tracee.tid == task->tracee.pid && is_unusual_process(task->hints))
		note_of_process(task);
	if (task->tracee.tid == task->tracee.pid)
		note_traps(task);
	if (has_tiles())
		note_tiles(task);
}

static void set(const struct attribute_entry *attribute)
{
	if ((uint64_t)attribute->which >= ATTRIBUTE_COUNT)
		give_up("task %ld has an attribute that this version of Godwit does not know", attribute->task);
	const struct setter *setter = &setters[attribute->which];
	struct tracee task = restored(attribute->task);
	uint64_t words[3] = { setter->words[0], setter->words[1] };
	words[setter->count] = attribute->value;
	const long error = attribute->which == IGNORES_TRAPS ? -ignore_traps(&task) : -CALL(&task, setter->call, words[0], words[1], words[2]);
	if (error > 0 && !setter->is_optional)
		give_up("this host cannot give task %ld its setting of %s: %s", attribute->task, setter->what, strerror((int)error));
	if (error > 0)
		report("missed attributes this host does not offer %s", setter->what);
}

/* Siblings get these from their model. */
static int is_inherited(const struct attribute_entry *attribute)
{
	return attribute->which == TILES || attribute->which == IGNORES_TRAPS;
}

void restore_inherited_attributes(void)
{
	EACH_ENTRY(attribute, one)
		if (is_inherited(one))
			set(one);
}

void restore_attributes(void)
{
	EACH_ENTRY(attribute, one)
		if (!is_inherited(one))
			set(one);
}
