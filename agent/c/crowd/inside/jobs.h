/* The jobs that a tracer runs in a container's task. A job is stored after the code, in a temporary ("lent") mapping. */
#pragma once
#include <sys/resource.h>

#include "../format.h"

/* The code begins with the syscall instruction that ends each job. A job's entry point is at this offset. */
#define ENTRY_OFFSET 128
#define CODE_BYTES (2 * PAGE)
/* A task sends itself this signal when it is done, which stops it. It is ignored or harmless if there is no tracer any more. */
#define DONE_SIGNAL SIGURG
/* A new thread needs no more than this. */
#define THREAD_STACK_BYTES 512

enum work { PROBE, TRY_PATHS, OPEN_CHANNEL, MAKE_CROWD };

struct job {
	/* If the tracer dies, the task resumes with these registers and this signal mask. */
	struct user_regs_struct registers;
	uint64_t blocked;
	uint64_t work;
};

/* A forked process inherits these. */
struct process_settings {
	uint64_t signal_actions[64][4];
	struct rlimit limits[RLIM_NLIMITS];
	int64_t is_dumpable, has_no_huge_pages;
	uint64_t allowed_registers;
};

struct process_probe {
	struct job job;
	struct thread_settings thread;
	struct process_settings settings;
	struct itimerval timers[3];
	uint64_t heap_end;
	int32_t is_subreaper, count;
	/* The job replaces each descriptor with its F_GETFD flags. */
	int32_t descriptors[];
};

/* The list is made of STEP_OPEN. Each `value` is replaced by whether the process may open the path. */
struct path_trial {
	struct job job;
	uint64_t bytes;
	struct step steps[];
};

/* The steps follow, and then a stack for each thread. */
struct making {
	struct job job;
	struct rseq_place rseq;
	uint64_t bytes;
	/* The process talks to the porter through the first of these. */
	int32_t channel[2];
	struct step steps[];
};

/* The porter answers with the connections, and then a sibling's files of pages. */
struct request {
	/* If this is not 0, the next task gets this id. */
	int32_t id;
	int32_t connections, is_sibling;
};

/* A job's result is 0, or this. */
#define FAILURE(kind, error) ((long)(kind) << 16 | (error))
