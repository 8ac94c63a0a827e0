/* Spreads work over the host's cores. */
#pragma once
#include <stddef.h>

#pragma GCC visibility push(hidden)

/* Calls `work` for each number below `count`. The same number always goes to the same thread, which a tracer needs. */
void for_each(size_t count, void (*work)(size_t at));

#pragma GCC visibility pop
