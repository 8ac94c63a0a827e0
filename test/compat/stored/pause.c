/*
 * A complete image in a kilobyte: prints a line, writes some memory and waits. Built with -static -nostdlib.
 * With -DENDS, it ends after the line, as a job does.
 */
static volatile char memory[64 * 1024];

static long call(long number, long first, long second, long third)
{
	long result;
	__asm__ volatile("syscall" : "=a"(result) : "a"(number), "D"(first), "S"(second), "d"(third) : "rcx", "r11", "memory");
	return result;
}

void _start(void)
{
	call(1 /* write */, 1, (long)"started\n", 8);
#ifdef ENDS
	call(60 /* exit */, 0, 0, 0);
#endif
	for (unsigned at = 0; at < sizeof memory; at += 64)
		memory[at] = (char)(at >> 6);
	for (;;)
		call(34 /* pause */, 0, 0, 0);
}
