/* PAGEMAP_SCAN, copied from linux/fs.h because older headers lack it. */
#pragma once

#include <stdint.h>
#include <sys/ioctl.h>

#define SCAN_PAGEMAP _IOWR('f', 16, struct scan)
#define PAGE_IS_PRESENT (1 << 3)
#define PAGE_IS_SOFT_DIRTY (1 << 7)
#define PAGE_IS_GUARD (1 << 8)

struct scan {
	uint64_t size, flags, start, end, walk_end, vec, vec_len, max_pages;
	uint64_t category_inverted, category_mask, category_anyof_mask, return_mask;
};

struct region {
	uint64_t start, end, categories;
};
