/* The linker puts these in the place of calls by which an input could reach the machine's files and processes. */
#include "fuzz.h"

#include <errno.h>
#include <sys/syscall.h>

int __wrap_open(void)
{
	return open_input();
}

int __wrap_openat(void)
{
	return open_input();
}

FILE *__wrap_fopen(void)
{
	return fdopen(open_input(), "r+");
}

long __wrap_ptrace(void)
{
	return 0;
}

long __real_syscall(long number, ...);

long __wrap_syscall(long number, long a, long b, long c, long d)
{
	if (number == SYS_openat || number == SYS_openat2 || number == SYS_pidfd_open || number == SYS_pidfd_getfd)
		return open_input();
	if (number == SYS_read || number == SYS_pread64 || number == SYS_fstat || number == SYS_close)
		return __real_syscall(number, a, b, c, d);
	errno = ENOSYS;
	return -1;
}

/* The library in CRIU refuses an input with this function. */
__attribute__((weak)) void give_up(const char *format, ...)
{
	fputs(format, stderr);
	_exit(1);
}
