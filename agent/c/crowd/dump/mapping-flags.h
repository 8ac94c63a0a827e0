#pragma once

/* These are the kernel's flags of a mapping (linux/mm.h). ../../criu/shortcuts/smaps.c has all of them. */
enum {
	READ = 1 << 0,
	WRITE = 1 << 1,
	EXECUTE = 1 << 2,
	SHARED = 1 << 3,
	MAY_READ = 1 << 4,
	MAY_WRITE = 1 << 5,
	MAY_EXECUTE = 1 << 6,
	MAY_SHARE = 1 << 7,
	GROWS_DOWN = 1 << 8,
	FAULTS_REPORTED = 1 << 9,
	MAY_HAVE_GUARDS = 1 << 11,
	WRITES_TRACKED = 1 << 12,
	LOCKED = 1 << 13,
	NOT_FORKED = 1 << 17,
	KERNELS_OWN = 1 << 18,
	ACCOUNTED = 1 << 20,
	NOT_RESERVED = 1 << 21,
	HUGETLB = 1 << 22,
	WIPED_IN_FORK = 1 << 25,
	NOT_IN_CORE = 1 << 26,
	SOFT_DIRTY = 1 << 27,
	HUGE_PAGES = 1 << 29,
	NO_HUGE_PAGES = 1 << 30,
};
#define DROPPABLE (1ULL << 40)
/* The bit of this flag depends on the kernel version. */
#define SEALED (1ULL << 42 | 1ULL << 63)
#define PROTECTION (READ | WRITE | EXECUTE)
/* These say nothing about what a program can do with the mapping. */
#define INCIDENTAL (WRITES_TRACKED | SOFT_DIRTY | ACCOUNTED)
#define MAPPABLE \
	(PROTECTION | SHARED | MAY_READ | MAY_WRITE | MAY_EXECUTE | MAY_SHARE | INCIDENTAL | NOT_RESERVED | NOT_IN_CORE | HUGE_PAGES | NO_HUGE_PAGES)

#define EACH_MAPPING(one, process) for (const struct mapping *one = (process)->mappings; one < (process)->mappings + (process)->mapping_count; one += 1)
