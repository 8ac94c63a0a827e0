#pragma once

#include <stdint.h>

/* PTRACE_GET_RSEQ_CONFIGURATION tells in this form what a thread has registered with rseq(2). */
struct rseq_place {
	uint64_t address;
	uint32_t bytes, signature, flags, unused;
};
