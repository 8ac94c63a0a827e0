/* Exposes the BTF lookups and BPF listings of ../kernel to btf.ts and listing.ts in agent/native. */
#define _GNU_SOURCE
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "../kernel/listing.h"

/* Returns the offset in bytes, or -1. */
int godwit_offset_of(const char *structure, const char *member)
{
	struct bit_place place = { 0, 0 };
	return btf_member(btf_plain(btf_id(BTF_KIND_STRUCT, structure)), member, strlen(member), &place) == NULL ? -1 : place.bit / 8;
}

/* Finds a member by a path such as "rx_opt.sack_ok". `into` gets its offset and its width, in bits. Returns 0 if there is none. */
int godwit_place_of(const char *structure, const char *path, int32_t into[2])
{
	struct bit_place place = { 0, 0 };
	const struct btf_type *type = btf_plain(btf_id(BTF_KIND_STRUCT, structure));
	for (size_t length; type != NULL && *path != 0; path += length + (path[length] == '.'))
		type = btf_member(type, path, length = strcspn(path, "."), &place);
	if (type == NULL)
		return 0;
	into[0] = place.bit;
	into[1] = place.width != 0 ? place.width : btf_kind(type) == BTF_KIND_PTR ? 64 : 8 * (int)type->size;
	return 1;
}

void godwit_forget_types(void)
{
	forget_types();
}

/* Each of the paths ends with a null byte. Returns the descriptor of the program, or -1. */
int godwit_load_listing(int listed, const char *text, int words)
{
	struct listing listing;
	const char *paths[words];
	for (int at = 0; at < words; text += strlen(text) + 1)
		paths[at++] = text;
	load_listing(&listing, listed, paths, words);
	forget_types();
	return listing.program;
}

/* Returns the number of words in the list, or -1. They are copied only if there is room for all. */
long godwit_list(int listed, int program, int words, int pid, uint64_t *into, long room)
{
	size_t rows;
	void *found = list(&(struct listing){ listed, program, words }, pid, &rows);
	const long count = found == NULL ? -1 : (long)rows * words;
	if (found != NULL && count <= room)
		memcpy(into, found, count * sizeof(*into));
	free(found);
	return count;
}

/* Returns the calling thread's row, which stays valid until `rows` is freed. */
static const uint64_t *own_row(const struct listing *listing, uint64_t **rows)
{
	size_t count;
	*rows = list(listing, getpid(), &count);
	for (size_t at = 0; *rows != NULL && at < count; at += 1)
		if ((*rows)[at * listing->words] == (uint64_t)gettid())
			return *rows + at * listing->words;
	return NULL;
}

static void *confine_and_compare(void *given)
{
	const struct listing *listing = given;
	const uint64_t executing = 1;
	uint64_t *first, *second;
	const uint64_t *before = own_row(listing, &first);
	const int rules = (int)syscall(SYS_landlock_create_ruleset, &executing, sizeof(executing), 0);
	const int is_confined = rules >= 0 && prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 && syscall(SYS_landlock_restrict_self, rules, 0) == 0;
	const uint64_t *after = own_row(listing, &second);
	size_t word = 0;
	for (size_t at = 1; is_confined && before != NULL && after != NULL && word == 0 && at < listing->words; at += 1)
		word = before[at] == 0 && after[at] != 0 ? at : 0;
	close(rules);
	free(first);
	free(second);
	return (void *)word;
}

/*
 * Returns the index of Landlock's word in a thread's row, or 0 on a kernel without Landlock. Word 0 is the thread's id.
 * The index depends on the other security modules, so a throwaway thread confines itself to see which word changes.
 */
int godwit_find_landlock(int program, int words)
{
	struct listing listing = { LIST_THREADS, program, words };
	pthread_t thread;
	void *word = NULL;
	return pthread_create(&thread, NULL, confine_and_compare, &listing) == 0 && pthread_join(thread, &word) == 0 ? (int)(size_t)word : -1;
}
