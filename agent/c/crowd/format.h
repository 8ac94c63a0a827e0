/*
 * A container's crowd is what it has many of, and what Godwit moves itself because CRIU takes long for each: further threads of
 * a process, siblings (processes that differ little from another child of their parent, their model), and TCP connections.
 *
 * dump/ takes the crowd aside and writes this file. CRIU dumps and restores the rest. restore/ then has each process make its
 * own crowd, by running inside/ in it. docs/internals.md has the whole picture.
 *
 * The file is a sequence of steps, in the byte order of the host. It travels only in moves and is never stored.
 */
#pragma once
#include <netinet/in.h>
#include <signal.h>
#include <stdint.h>
#include <sys/time.h>
#include <sys/user.h>

#include "../tasks/rseq-place.h"

#define CROWD_FILE "godwit-crowd.img"
#define PAGE 4096UL

enum step_kind {
	/* The process `number` runs the steps up to the next STEP_PROCESS. `value` is its highest descriptor. */
	STEP_PROCESS = 1,
	/* Gives the next connection the descriptor `number`, with `flags` for dup3. `value` counts those that are left. */
	STEP_PLACE,
	/* The epoll instance `start` watches the descriptor `number` for the events `flags`, with the data `value`. */
	STEP_WATCH,
	/* Starts a thread. A struct thread follows. */
	STEP_THREAD,
	/* Forks the sibling `number`, which has `value` connections and takes the steps up to STEP_BECOME. */
	STEP_SIBLING,
	/* The sibling starts a process group, or a session if `flags` is 1. */
	STEP_LEAD,
	STEP_BREAK, /* The heap ends at `value`. */
	STEP_UNMAP,
	STEP_GROW, /* The stack grows down to `start`. */
	/* Maps with the protection `number`. For a file, its path follows, `value` is the offset, and `mode` is for open(2). */
	STEP_MAP,
	STEP_DROP,
	STEP_PROTECT, /* `number` is the protection. */
	STEP_ADVISE, /* `number` is the advice. */
	/* Stands for the sibling's own pages. The target turns it into a STEP_READ for each piece. */
	STEP_CONTENT,
	STEP_READ, /* From the file of pages `number`, at the offset `value`. */
	STEP_CLOSE,
	STEP_MARK, /* The descriptor `number` gets the `flags` of F_SETFD. */
	/* These make the descriptor `number`, with `flags` for dup3 and the `mode` of open(2). */
	STEP_OPEN, /* The path follows, and `value` is the position. */
	STEP_EPOLL,
	STEP_SIGNALFD, /* `value` is the set of signals. */
	STEP_TIMER, /* A struct itimerval for the timer `number` follows. */
	STEP_BECOME, /* A struct thread follows. */
	/* These come last, in the order of STEP_PLACE. A struct connection follows. */
	STEP_CONNECTION,
};

struct step {
	uint32_t kind;
	uint32_t bytes; /* with what follows; a multiple of 8 */
	int32_t number, flags, mode, unused;
	uint64_t start, length, value;
};

/* Settings that only the thread itself can apply. */
struct thread_settings {
	int32_t id, death_signal;
	uint64_t cleared_id, robust_list, robust_bytes;
	stack_t signal_stack;
	char name[16];
};

/* The extended registers follow; see registers.h. */
struct thread {
	struct thread_settings settings;
	struct rseq_place rseq;
	uint64_t blocked;
	struct user_regs_struct registers;
};

union address {
	struct sockaddr any;
	struct sockaddr_in four;
	struct sockaddr_in6 six;
};

/* Followed by the options, the unread bytes and the unacknowledged bytes, which end with the unsent ones. */
struct connection {
	union address own, peer;
	uint32_t is_blocking, reuses_address, send_buffer, receive_buffer, buffer_locks;
	uint32_t negotiated, send_scale, receive_scale, segment_bytes, timestamp, window[5];
	uint32_t next_received, next_written;
	uint32_t options, unread_bytes, unacknowledged_bytes, unsent_bytes, unused;
};

struct set_option {
	uint32_t level, name;
	char value[16];
};

/* One message passes at most this many connections, and as many files of pages. */
#define MAX_PASSED 120

#define PADDED(bytes) (((bytes) + 7) & ~7UL)

static inline const struct step *after(const struct step *step)
{
	return (const void *)((const char *)step + step->bytes);
}
