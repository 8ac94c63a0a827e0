/*
 * The plan says what the agent wants of this run of CRIU. agent/criu/plan.ts writes the file and explains each entry. The agent
 * appends to the file while CRIU waits, and the library reads the new entries at the moments in moments.c.
 */
#pragma once

#include <stdint.h>

#include "../bytes.h"

/* The changes that can be on or off. agent/criu/changes.ts describes them. */
#define CHANGES(X) \
	X(GATE, "gate") X(TRACKING, "tracking") X(FILLED_SEGMENTS, "filled-segments") X(USER_NAMESPACE, "user-namespace") \
	X(CGROUP_NAMESPACE, "cgroup-namespace") X(NO_CGROUPS, "no-cgroups") X(PRESSURE, "pressure") X(LIMITS, "limits") \
	X(SHARED_CODE, "shared-code") X(GUARDED_CODE, "guarded-code") X(RESERVATIONS, "reservations") \
	X(SMALL_PAGES, "small-pages") X(INHERITED_PAGES, "inherited-pages") X(PROTECTIONS, "protections") X(DEV_TTY, "dev-tty") \
	X(TERMINALS, "terminals") X(TERMINAL_QUEUES, "terminal-queues") X(OTHER_NAMES, "other-names") \
	X(NAMELESS_FILES, "nameless-files") X(LOCKS, "locks") X(PEER_USERS, "peer-users") X(EMPTY_MESSAGES, "empty-messages") \
	X(PERSONALITIES, "personalities") X(EXIT_CODES, "exit-codes") X(EARLY_ENDS, "early-ends") X(CALLS, "calls") \
	X(SEQUENCES, "sequences") X(DUE_TIMERS, "due-timers") X(ATTRIBUTES, "attributes") X(ROBUST_LISTS, "robust-lists") \
	X(SEMAPHORES, "semaphores") X(SIGNALLING_FILES, "signalling-files") X(THREAD_TIMERS, "thread-timers") X(REMOVED_SEGMENTS, "removed-segments") \
	X(SHORT_SMAPS, "smaps") X(EPOLL, "epoll") X(WAITS, "waits") X(IN_PLACE, "in-place") \
	X(ANSWERS, "answers") X(SCAN, "scan") X(CONNTRACK, "conntrack")

/* Each kind of entry with its name in the file and its numbers. Tasks have the ids that they have inside the container. */
#define ENTRIES(X) \
	X(on, unused) X(dump, unused) X(restore, root_id) X(guest, fault_device) X(other_name, inode, link_bytes) \
	X(segment, agent, descriptor) X(ipc, agent, descriptor) X(terminal, session, number) \
	X(users, mark, shown_uid, shown_gid, seen_uid, seen_gid) X(personality, task, value) X(exit, task, code) X(nameless, file) \
	X(call, task, number, code, deadline_ns) X(due, task, signal, timer) X(attribute, task, which, value) \
	X(key, task, start, bytes, protection, key) X(seal, task, start, bytes) X(robust, task, head) \
	X(undo, task, set, number, adjustment) X(own_timers, task) X(removed, segment)

#define CHANGE_CONSTANT(constant, name) constant,
enum change { CHANGES(CHANGE_CONSTANT) CHANGE_COUNT };
extern const char *const change_names[CHANGE_COUNT];

#define ENTRY_TYPE(kind, ...) \
	struct kind##_entry { \
		const char *text; \
		int64_t __VA_ARGS__; \
	};
ENTRIES(ENTRY_TYPE)

/* A list of entries for each kind. */
#define ENTRY_LIST(kind, ...) struct bytes kind;
extern struct plan {
	ENTRIES(ENTRY_LIST)
} plan;

#define EACH_ENTRY(kind, one) EACH(const struct kind##_entry, one, plan.kind)
/* This is NULL if the plan has no such entry. */
#define ENTRY(kind) ((const struct kind##_entry *)plan.kind.data)

/* Reads what has been added since the last call. Returns 0 if there is no file, or if it has anything that is not known. */
int read_plan(const char *folder);
int is_on(enum change change);
