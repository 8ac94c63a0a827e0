/* Two things that a restored process does for itself while it is still a copy of CRIU. */
#define _GNU_SOURCE
#include <sys/personality.h>

#include "corrections.h"

/* CRIU does not restore personality(2). Children inherit it, so a process without one of its own goes back to that of CRIU. */
void take_personality(void)
{
	static int usual = -1;
	if (ENTRY(personality) == NULL || !is_on(PERSONALITIES))
		return;
	if (usual == -1)
		usual = personality(0xffffffff);
	const pid_t self = getpid();
	int64_t wanted = usual;
	EACH_ENTRY(personality, one)
		if (one->task == self)
			wanted = one->value;
	personality((unsigned int)wanted);
}

/* CRIU keeps only the lower seven bits of a zombie's exit code. */
int whole_exit_code(int code)
{
	EACH_ENTRY(exit, one)
		if (one->task == getpid() && (one->code & 0x7f) == code && is_on(EXIT_CODES))
			return (int)one->code;
	return code;
}
