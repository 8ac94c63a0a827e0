#define _GNU_SOURCE
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "btf.h"

/* The kernel's BTF type information. */
static struct {
	char *description;
	size_t bytes;
	const char *names;
	const struct btf_type **by_id;
	uint32_t count;
} types;

/* Newer kernels use more bits for a type's kind and vlen than the header's macros do. */
uint32_t btf_kind(const struct btf_type *type)
{
	return type->info >> 24 & 0x7f;
}

static uint32_t parts_of(const struct btf_type *type)
{
	return type->info & 0xffffff;
}

/* Returns how many bytes follow the type, or -1 for a kind that is not known. */
static long bytes_after(const struct btf_type *type)
{
	/* By kind: bytes for the type itself, and for each of its parts. */
	static const uint8_t bytes[20][2] = { [1] = { 4, 0 },  [3] = { 12, 0 }, [4] = { 0, 12 },  [5] = { 0, 12 }, [6] = { 0, 8 },
		                                  [13] = { 0, 8 }, [14] = { 4, 0 }, [15] = { 0, 12 }, [17] = { 4, 0 }, [19] = { 0, 12 } };
	uint32_t kind = btf_kind(type);
	return kind < 20 ? bytes[kind][0] + (long)bytes[kind][1] * parts_of(type) : -1;
}

static void index_types(void)
{
	const struct btf_header *header = (const void *)types.description;
	const char *at = types.description + header->hdr_len + header->type_off, *end = at + header->type_len;
	types.names = types.description + header->hdr_len + header->str_off;
	types.by_id = malloc((header->type_len / sizeof(struct btf_type) + 1) * sizeof(*types.by_id));
	types.count = 1;
	for (long after; types.by_id != NULL && at < end && (after = bytes_after((const void *)at)) >= 0;) {
		types.by_id[types.count++] = (const void *)at;
		at += sizeof(struct btf_type) + (size_t)after;
	}
}

/* Linux 6.16 can map the description. Earlier kernels give out its megabytes a page at a time. */
static char *map_or_read(int file, size_t bytes)
{
	char *content = mmap(NULL, bytes, PROT_READ, MAP_PRIVATE, file, 0);
	if (content != MAP_FAILED)
		return content;
	content = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_POPULATE, -1, 0);
	if (content == MAP_FAILED)
		return NULL;
	size_t done = 0;
	for (ssize_t more; (more = read(file, content + done, bytes - done)) > 0;)
		done += (size_t)more;
	if (done == bytes)
		return content;
	munmap(content, bytes);
	return NULL;
}

static void read_types(void)
{
	struct stat found;
	int file = open("/sys/kernel/btf/vmlinux", O_RDONLY | O_CLOEXEC);
	if (file < 0)
		return;
	if (fstat(file, &found) == 0)
		types.description = map_or_read(file, types.bytes = (size_t)found.st_size);
	close(file);
	if (types.description != NULL)
		index_types();
}

void forget_types(void)
{
	free(types.by_id);
	if (types.description != NULL)
		munmap(types.description, types.bytes);
	memset(&types, 0, sizeof(types));
}

uint32_t btf_id(uint32_t kind, const char *name)
{
	/* Caches the last four results, because the paths of one program use the same few types. */
	static uint32_t recent[4], next;
	if (types.description == NULL)
		read_types();
	for (uint32_t at = 0; at < 4 + types.count; at += 1) {
		const uint32_t id = at < 4 ? recent[at] : at - 4;
		if (id > 0 && id < types.count && btf_kind(types.by_id[id]) == kind && strcmp(types.names + types.by_id[id]->name_off, name) == 0)
			return at < 4 ? id : (recent[next++ % 4] = id);
	}
	return 0;
}

const struct btf_type *btf_plain(uint32_t id)
{
	const struct btf_type *type = id > 0 && id < types.count ? types.by_id[id] : NULL;
	switch (type == NULL ? BTF_KIND_UNKN : btf_kind(type)) {
	case BTF_KIND_ARRAY:
		return btf_plain(((const struct btf_array *)(type + 1))->type);
	case BTF_KIND_TYPEDEF:
	case BTF_KIND_VOLATILE:
	case BTF_KIND_CONST:
	case BTF_KIND_RESTRICT:
	case BTF_KIND_TYPE_TAG:
		return btf_plain(type->type);
	default:
		return type;
	}
}

const struct btf_type *btf_member(const struct btf_type *type, const char *name, size_t length, struct bit_place *place)
{
	if (type == NULL || (btf_kind(type) != BTF_KIND_STRUCT && btf_kind(type) != BTF_KIND_UNION))
		return NULL;
	const struct btf_member *members = (const void *)(type + 1);
	for (uint32_t i = 0; i < parts_of(type); i += 1) {
		const char *own = types.names + members[i].name_off;
		const struct btf_type *found = btf_plain(members[i].type);
		if (*own == 0)
			found = btf_member(found, name, length, place);
		else if (strncmp(own, name, length) != 0 || own[length] != 0)
			found = NULL;
		if (found != NULL) {
			place->bit += (int)BTF_MEMBER_BIT_OFFSET(members[i].offset);
			place->width |= (int)BTF_MEMBER_BITFIELD_SIZE(members[i].offset);
			return found;
		}
	}
	return NULL;
}
