/*
 * A thread's extended registers (XSAVE) travel as their first 576 bytes, followed by each further component that is in use.
 * Processors put the components at different offsets, and most of their kilobytes are unused.
 */
#pragma once
#include <sys/types.h>

#include "steps.h"

/* Call this once, before any of the others. */
void learn_registers(void);
/* Also returns 0 for a thread that uses AMX, for which a new process has no permission. */
int pack_registers(pid_t tid, struct bytes *packed);
int unpack_registers(pid_t tid, const char *packed, size_t bytes);
