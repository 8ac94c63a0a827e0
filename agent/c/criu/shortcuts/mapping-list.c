/*
 * Lists a process's mappings with the kernel's own flags, by a BPF iterator (Linux 6.1, with BTF). The program
 * only copies three words of each mapping. It runs when its descriptor is read, and is attached to nothing else.
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <linux/bpf.h>
#include <linux/btf.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "shortcuts.h"

/* The kernel's description of its own types. */
struct types {
	const char *names;
	const struct btf_type **by_id;
	uint32_t count;
};

/* Newer kernels use more bits for these two than the header knows. */
static uint32_t kind_of(const struct btf_type *type)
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
	static const uint8_t bytes[20][2] = { [1] = { 4, 0 },  [3] = { 12, 0 },  [4] = { 0, 12 }, [5] = { 0, 12 },
					      [6] = { 0, 8 },  [13] = { 0, 8 },  [14] = { 4, 0 }, [15] = { 0, 12 },
					      [17] = { 4, 0 }, [19] = { 0, 12 } };
	uint32_t kind = kind_of(type);
	return kind < 20 ? bytes[kind][0] + (long)bytes[kind][1] * parts_of(type) : -1;
}

/* Returns 0 if there is no such type. */
static uint32_t id_of(const struct types *types, uint32_t kind, const char *name)
{
	for (uint32_t id = 1; id < types->count; id += 1)
		if (kind_of(types->by_id[id]) == kind && strcmp(types->names + types->by_id[id]->name_off, name) == 0)
			return id;
	return 0;
}

/* Returns a member's offset in bytes, or -1. Also looks into members without a name. */
static int offset_of(const struct types *types, uint32_t id, const char *name)
{
	const struct btf_type *type = id > 0 && id < types->count ? types->by_id[id] : NULL;
	if (type == NULL || (kind_of(type) != BTF_KIND_STRUCT && kind_of(type) != BTF_KIND_UNION))
		return -1;
	const struct btf_member *members = (const void *)(type + 1);
	for (uint32_t i = 0; i < parts_of(type); i += 1) {
		const char *own = types->names + members[i].name_off;
		int within = *own == 0 ? offset_of(types, members[i].type, name) : strcmp(own, name) == 0 ? 0 : -1;
		if (within >= 0)
			return (int)BTF_MEMBER_BIT_OFFSET(members[i].offset) / 8 + within;
	}
	return -1;
}

#define LOAD(to, from, at) { BPF_LDX | BPF_MEM | BPF_DW, to, from, (int16_t)(at), 0 }
#define PUSH(from, at) { BPF_STX | BPF_MEM | BPF_DW, BPF_REG_10, from, at, 0 }
#define SET(to, value) { BPF_ALU64 | BPF_MOV | BPF_K, to, 0, 0, value }

static int load_for(const struct types *types)
{
	uint32_t area = id_of(types, BTF_KIND_STRUCT, "vm_area_struct");
	int start = offset_of(types, area, "vm_start"), end = offset_of(types, area, "vm_end");
	int flags = offset_of(types, area, "vm_flags");
	/* Register 1 points to three pointers: one that leads to the output, the task, and the mapping or NULL. */
	struct bpf_insn program[] = {
		LOAD(6, 1, 16),
		{ BPF_JMP | BPF_JEQ | BPF_K, 6, 0, 12, 0 },
		LOAD(1, 1, 0), LOAD(1, 1, 0),
		LOAD(2, 6, start), PUSH(2, -24),
		LOAD(2, 6, end), PUSH(2, -16),
		LOAD(2, 6, flags), PUSH(2, -8),
		{ BPF_ALU64 | BPF_MOV | BPF_X, 2, BPF_REG_10, 0, 0 },
		{ BPF_ALU64 | BPF_ADD | BPF_K, 2, 0, 0, -24 },
		SET(3, sizeof(struct mapping)),
		{ BPF_JMP | BPF_CALL, 0, 0, 0, BPF_FUNC_seq_write },
		SET(0, 0),
		{ BPF_JMP | BPF_EXIT, 0, 0, 0, 0 },
	};
	union bpf_attr request;
	if (start < 0 || end < 0 || flags < 0)
		return -1;
	memset(&request, 0, sizeof(request));
	request.prog_type = BPF_PROG_TYPE_TRACING;
	request.expected_attach_type = BPF_TRACE_ITER;
	request.attach_btf_id = id_of(types, BTF_KIND_FUNC, "bpf_iter_task_vma");
	request.insns = (uintptr_t)program;
	request.insn_cnt = sizeof(program) / sizeof(*program);
	/* The kernel shows its structures only to programs with such a licence. It covers the instructions above. */
	request.license = (uintptr_t) "Dual MIT/GPL";
	return (int)syscall(SYS_bpf, BPF_PROG_LOAD, &request, sizeof(request));
}

static int load_with(const char *description)
{
	const struct btf_header *header = (const void *)description;
	const char *at = description + header->hdr_len + header->type_off, *end = at + header->type_len;
	struct types types = { description + header->hdr_len + header->str_off, NULL, 1 };
	types.by_id = malloc((header->type_len / sizeof(struct btf_type) + 1) * sizeof(*types.by_id));
	for (long after; types.by_id != NULL && at < end && (after = bytes_after((const void *)at)) >= 0;) {
		types.by_id[types.count++] = (const void *)at;
		at += sizeof(struct btf_type) + (size_t)after;
	}
	int program = load_for(&types);
	free(types.by_id);
	return program;
}

int load_mapping_program(void)
{
	struct stat found;
	int file = open("/sys/kernel/btf/vmlinux", O_RDONLY | O_CLOEXEC);
	if (file < 0)
		return -1;
	char *description = fstat(file, &found) == 0 ? malloc((size_t)found.st_size) : NULL;
	ssize_t bytes = 0, more;
	while (description != NULL && (more = read(file, description + bytes, (size_t)(found.st_size - bytes))) > 0)
		bytes += more;
	close(file);
	int program = bytes > 0 && bytes == found.st_size ? load_with(description) : -1;
	free(description);
	return program;
}

int list_mappings(int program, pid_t pid)
{
	/* This is the part of union bpf_iter_link_info that selects one thread. Older headers lack it. */
	uint32_t thread[4] = { (uint32_t)pid };
	union bpf_attr request;
	memset(&request, 0, sizeof(request));
	request.link_create.prog_fd = (uint32_t)program;
	request.link_create.attach_type = BPF_TRACE_ITER;
	request.link_create.iter_info = (uintptr_t)thread;
	request.link_create.iter_info_len = sizeof(thread);
	int link = (int)syscall(SYS_bpf, BPF_LINK_CREATE, &request, sizeof(request));
	if (link < 0)
		return -1;
	memset(&request, 0, sizeof(request));
	request.iter_create.link_fd = (uint32_t)link;
	int list = (int)syscall(SYS_bpf, BPF_ITER_CREATE, &request, sizeof(request));
	close(link);
	return list;
}
