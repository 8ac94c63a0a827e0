/*
 * Reads the layout of the kernel's structures from its own description of them (Documentation/bpf/btf.rst). The first btf_id()
 * loads that. Only one thread may use it.
 */
#pragma once
#include <linux/btf.h>
#include <stddef.h>
#include <stdint.h>

#pragma GCC visibility push(hidden)

/* A member's offset in its struct, in bits. Only a bit field has a width. */
struct bit_place {
	int bit, width;
};

uint32_t btf_kind(const struct btf_type *type);
/* Returns 0 if there is no such type. */
uint32_t btf_id(uint32_t kind, const char *name);
/* Skips typedefs and qualifiers, and resolves an array to its element type. Returns NULL for void. */
const struct btf_type *btf_plain(uint32_t id);
/* Returns a member's type, or NULL, and adds its offset to `place`. Also searches anonymous members. */
const struct btf_type *btf_member(const struct btf_type *type, const char *name, size_t length, struct bit_place *place);
/* Frees the description, which has megabytes. */
void forget_types(void);

#pragma GCC visibility pop
