/*
 * Copies segments of shared memory for the agent, which is its parent and has them open. FD is the agent's descriptor.
 *
 *   godwit-segments scan   On the source, it writes the pages that have changed, as batches (scan.c).
 *   godwit-segments fill   On the target, it reads such batches, and writes them into the segments (fill.c).
 *
 * A batch is a sequence of runs, each a `struct run` and then its content, if it has some.
 *
 * The scanner is a process of its own because reading a segment that shrinks raises SIGBUS. The filler is one because new
 * pages count for the cgroup of their writer, which must be the container's.
 */
#include "segments.h"

#include <err.h>
#include <pthread.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

int parents(int descriptor)
{
	static int parent = -1;
	if (parent < 0)
		parent = syscall(SYS_pidfd_open, getppid(), 0);
	int own = syscall(SYS_pidfd_getfd, parent, descriptor, 0);
	if (own < 0)
		err(1, "cannot get a descriptor from the agent");
	return own;
}

void *checked(void *memory)
{
	if (memory == NULL || memory == MAP_FAILED)
		err(1, "no memory");
	return memory;
}

void on_threads(int wanted, void *(*work)(void *), void *argument)
{
	pthread_t threads[MAX_THREADS];
	int count = 0;
	while (count + 1 < wanted && count + 1 < MAX_THREADS && pthread_create(&threads[count], NULL, work, argument) == 0)
		count += 1;
	work(argument);
	while (count > 0)
		pthread_join(threads[--count], NULL);
}

int main(int count, char **arguments)
{
	if (count == 2 && strcmp(arguments[1], "scan") == 0)
		scan_all();
	else if (count == 2 && strcmp(arguments[1], "fill") == 0)
		fill_all();
	else
		errx(2, "usage: godwit-segments scan|fill");
	return 0;
}
