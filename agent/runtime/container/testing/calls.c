/* calls 64|32 NUMBER FIRST SECOND: makes a system call in the way of x86-64 or of i386, and prints its errno, or 0. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

int main(int count, char **words)
{
	static int ends[2];
	if (count != 5)
		return 2;
	int result = atoi(words[2]);
	const long first = atol(words[3]), second = atol(words[4]);
	if (atoi(words[1]) == 64)
		result = syscall(result, first, second, 0L, ends) < 0 ? -errno : 0;
	else
		__asm__ volatile("int $0x80" : "+a"(result) : "b"(first), "c"(second), "d"(0), "S"(ends) : "memory");
	return printf("%d", result < 0 ? -result : 0) < 0;
}
