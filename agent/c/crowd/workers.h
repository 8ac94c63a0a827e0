/* Spreads work over the host's cores. */
#pragma once
#include <stddef.h>

/* Calls `work` for each index below `count`. An index always goes to the same thread, as ptrace requires. */
void for_each(size_t count, void (*work)(size_t at));
