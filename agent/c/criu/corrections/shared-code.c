/*
 * CRIU executes system calls in the processes that it dumps. For that it puts an
 * instruction into their first executable mapping. The kernel does not allow this when the mapping is shared
 * and read-only, as with PHP's opcache. The instruction then goes into the first private mapping instead.
 */
#define _GNU_SOURCE
#include <elf.h>
#include <sys/uio.h>

#include "corrections.h"

/* CRIU's instruction and its argument lie within this many bytes from the start of a mapping. */
#define CODE_BYTES 32

/* Where CRIU wants to execute an instruction in `pid`, and where it is executed. */
static struct {
	pid_t pid;
	uintptr_t start, end;
	uintptr_t instead; /* 0: at the place that CRIU chose */
	int is_armed;
} place;

static void find_place(pid_t pid, uintptr_t address)
{
	char path[32], *line = NULL;
	uintptr_t start, end;
	char access[5] = "";
	int is_shared = 0;
	place.pid = pid;
	place.start = place.end = address;
	place.instead = 0;
	place.is_armed = 0;
	snprintf(path, sizeof(path), "/proc/%d/maps", pid);
	FILE *maps = fopen(path, "re");
	if (maps == NULL)
		return;
	/* Uses getline because paths have no length limit, and the tail of a path must not be parsed as a line. */
	for (size_t room = 0; getline(&line, &room, maps) > 0;) {
		if (sscanf(line, "%lx-%lx %4s", &start, &end, access) != 3)
			continue;
		if (address >= start && address < end) {
			place.start = start;
			place.end = end;
			if (access[3] != 's')
				break;
			is_shared = 1;
		} else if (is_shared && access[2] == 'x' && access[3] == 'p') {
			place.instead = start;
			break;
		}
	}
	free(line);
	fclose(maps);
}

long trace_in_private_code(enum __ptrace_request request, pid_t pid, uintptr_t address, void *data)
{
	/* CRIU also peeks at a word of every thread. Looking up the mapping for those would take milliseconds each. */
	if ((request == PTRACE_PEEKDATA || request == PTRACE_POKEDATA) && address % 4096 < CODE_BYTES && is_on(SHARED_CODE)) {
		if (pid != place.pid || address < place.start || address >= place.end)
			find_place(pid, address);
		if (place.instead != 0) {
			place.is_armed = 1;
			address += place.instead - place.start;
		}
	} else if (request == PTRACE_SETREGSET && place.is_armed && pid == place.pid && address == NT_PRSTATUS) {
		struct user_regs_struct *registers = ((struct iovec *)data)->iov_base;
		/* The thread's own registers come next, and must not be changed. */
		place.is_armed = 0;
		if (registers->rip == place.start) {
			struct user_regs_struct moved = *registers;
			struct iovec vector = { &moved, sizeof(moved) };
			moved.rip = place.instead;
			return NEXT(ptrace)(request, pid, address, &vector);
		}
	}
	return NEXT(ptrace)(request, pid, address, data);
}
