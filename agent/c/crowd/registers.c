#define _GNU_SOURCE
#include <cpuid.h>
#include <elf.h>
#include <sys/ptrace.h>
#include <sys/uio.h>

#include "../tasks/tracee.h"
#include "registers.h"

#define FIXED_BYTES 576
#define MAX_BYTES 16384
enum { FIRST_COMPONENT = 2, FIRST_TILE = 17, LAST_TILE = 18, COMPONENTS = 20 };

/* Cached, because each CPUID takes microseconds in a virtual machine. */
static struct {
	unsigned int bytes, offset;
} components[COMPONENTS];
static unsigned int all_bytes;

void learn_registers(void)
{
	unsigned int unused;
	__cpuid_count(0xd, 0, unused, all_bytes, unused, unused);
	for (int at = FIRST_COMPONENT; at < COMPONENTS; at += 1)
		__cpuid_count(0xd, at, components[at].bytes, components[at].offset, unused, unused);
}

int pack_registers(pid_t tid, struct bytes *packed)
{
	char area[MAX_BYTES];
	struct iovec into = { area, sizeof(area) };
	if (ptrace(PTRACE_GETREGSET, tid, NT_X86_XSTATE, &into) != 0 || components_in_use(area) >> COMPONENTS != 0 ||
	    (components_in_use(area) & (1 << FIRST_TILE | 1 << LAST_TILE)) != 0)
		return 0;
	append(packed, area, FIXED_BYTES);
	for (int at = FIRST_COMPONENT; at < COMPONENTS; at += 1)
		if (components_in_use(area) >> at & 1)
			append(packed, area + components[at].offset, components[at].bytes);
	return 1;
}

int unpack_registers(pid_t tid, const char *packed, size_t bytes)
{
	char area[MAX_BYTES];
	size_t used = FIXED_BYTES;
	if (bytes < used || all_bytes > sizeof(area))
		return 0;
	memset(area, 0, all_bytes);
	memcpy(area, packed, used);
	for (int at = FIRST_COMPONENT; at < COMPONENTS; at += 1) {
		if ((components_in_use(area) >> at & 1) == 0)
			continue;
		if (used + components[at].bytes > bytes || components[at].offset + components[at].bytes > all_bytes)
			return 0;
		memcpy(area + components[at].offset, packed + used, components[at].bytes);
		used += components[at].bytes;
	}
	return ptrace(PTRACE_SETREGSET, tid, NT_X86_XSTATE, &(struct iovec){ area, all_bytes }) == 0;
}
