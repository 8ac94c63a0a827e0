#pragma once

#include <stdint.h>

/* What a thread has registered with rseq(2), as PTRACE_GET_RSEQ_CONFIGURATION tells it. */
struct rseq_place {
	uint64_t address;
	uint32_t bytes, signature, flags, unused;
};
