/*
 * Prints the size of this CPU's XSAVE area, and then NUMBER@OFFSET for each of its components beyond SSE. It counts
 * only what the kernel has enabled, because XSAVE stores nothing else.
 */
#include <cpuid.h>
#include <stdint.h>
#include <stdio.h>

#define XSAVE_LEAF 0xd
#define FIRST_EXTENDED 2
/* A CPU without XSAVE stores its registers with FXSAVE. */
#define FXSAVE_BYTES 512

int main(void)
{
	uint32_t a, b, c, d, low, high;
	__cpuid(1, a, b, c, d);
	if (!(c & bit_OSXSAVE))
		return printf("%d\n", FXSAVE_BYTES) < 0;
	__asm__("xgetbv" : "=a"(low), "=d"(high) : "c"(0));
	const uint64_t enabled = (uint64_t)high << 32 | low;
	__cpuid_count(XSAVE_LEAF, 0, a, b, c, d);
	printf("%u", b);
	for (int component = FIRST_EXTENDED; component < 63; component++) {
		if (!(enabled >> component & 1))
			continue;
		__cpuid_count(XSAVE_LEAF, component, a, b, c, d);
		printf(" %d@%u", component, b);
	}
	return puts("") < 0;
}
