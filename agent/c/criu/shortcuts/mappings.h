/* The mappings of the process that CRIU is dumping, as smaps.c has listed them. */
#pragma once
#include "../../kernel/listing.h"

#define MAPPING_WORDS(WORD)                                                                                                \
	WORD(start, "vm_start") WORD(end, "vm_end") WORD(flags, "vm_flags") WORD(file, "vm_file") WORD(mode, "vm_file.f_mode") \
	WORD(own_pages, "anon_vma")

/* This is a flag of shared mappings. */
#define MAY_SHARE 0x80

struct mapping {
	MAPPING_WORDS(WORD_FIELD)
};

/* Returns the process's pid if it surely has no guard pages, and otherwise 0. */
pid_t process_without_guards(void);
/* Tells whether the process has ever written to a mapping. Only ordinary private mappings are known. Ask in address order. */
enum use { UNKNOWN, UNWRITTEN, WRITTEN };
enum use use_of_mapping(uint64_t start, uint64_t end);
