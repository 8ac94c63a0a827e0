/* Fields of a task in the kernel that no call shows, or that tell cheaply whether it is worth asking the task itself. */
#pragma once

#include "../kernel/listing.h"

#define HINT_WORDS(WORD) \
	WORD(tid, "pid") WORD(flags, "flags") WORD(atomic_flags, "atomic_flags") WORD(cpu_flags, "thread_info.flags") \
	WORD(memory_flags, "mm.flags@0") WORD(new_flags, "mm.def_flags") WORD(keys, "mm.context.pkey_allocation_map|") \
	WORD(personality, "personality") WORD(first_personality, "group_leader.personality") \
	WORD(wait_object, "restart_block.futex.uaddr") WORD(futex_value, "restart_block.futex.val") \
	WORD(futex_end, "restart_block.futex.time") WORD(sleep_end, "restart_block.nanosleep.expires") \
	WORD(poll_end_s, "restart_block.poll.tv_sec|restart_block.poll.end_time.tv_sec") \
	WORD(poll_end_ns, "restart_block.poll.tv_nsec|restart_block.poll.end_time.tv_nsec")

struct hints {
	HINT_WORDS(WORD_FIELD)
};

struct hint_list {
	struct hints *all;
	size_t count;
};

/* Returns 0 on a kernel without BPF. All lists are empty then. */
int load_hints(void);
struct hint_list list_hints(pid_t pid);
/* Returns NULL for a thread that is not listed. The functions below accept that. */
const struct hints *hints_of(const struct hint_list *list, pid_t tid);

/* These tell whether the task may have an attribute that a new thread or process lacks. */
int is_unusual_thread(const struct hints *hints);
int is_unusual_process(const struct hints *hints);
/* Whether the task has disabled the time stamp counter (PR_SET_TSC). */
int forbids_counter(const struct hints *hints);
/* Returns the flags of mlockall(2) that apply to its new mappings. */
int future_locking(const struct hints *hints);
