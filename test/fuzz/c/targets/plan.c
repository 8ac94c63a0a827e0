/* The library in CRIU reads its plan, which has the names of a container's files. */
#include "fuzz.h"

#include "criu/plan.c"

void seed(void)
{
	PUT("on\tgate\0nameless 0\ttmp/a\0call 1 7 516 1000\t");
}

void fuzz(const char *input, size_t bytes)
{
	if (!read_plan(""))
		exit(1);
	for (size_t at = 0; at < sizeof(kinds) / sizeof(*kinds); at += 1)
		assert(kinds[at].list->used % kinds[at].bytes == 0);
}
