/* The mappings of the process that CRIU is dumping, as smaps.c has listed them. */
#pragma once
#include "../../kernel/listing.h"

/* An overlayfs file has two paths: in its layer, and as it was opened. For other files the outer_ fields are garbage. */
#define MAPPING_WORDS(WORD)                                                                                                \
	WORD(start, "vm_start") WORD(end, "vm_end") WORD(flags, "vm_flags") WORD(file, "vm_file") WORD(mode, "vm_file.f_mode") \
	WORD(own_pages, "anon_vma")                                                                                            \
	WORD(mount, "vm_file.f_path") WORD(entry, "vm_file.f_path@8")                                                          \
	WORD(outer_mount, "vm_file:backing_file.user_path|") WORD(outer_entry, "vm_file:backing_file.user_path@8|")

/* This is a flag of shared mappings. */
#define MAY_SHARE 0x80

struct mapping {
	MAPPING_WORDS(WORD_FIELD)
};

/* Returns the mapping if `folder` is the process's map_files, and otherwise NULL. */
const struct mapping *mapping_named(int folder, const char *name);
/* Returns the process's pid if it surely has no guard pages, and otherwise 0. */
pid_t process_without_guards(void);
/* Tells whether it has ever written to a mapping. Only ordinary private mappings are known. Ask in rising order. */
enum use { UNKNOWN, UNWRITTEN, WRITTEN };
enum use use_of_mapping(uint64_t start, uint64_t end);
