#define _GNU_SOURCE
#include <linux/bpf.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#include "listing.h"

/* --- the program --- */

/* A BPF stack has 512 bytes, so a longer row is written in parts. */
#define PART_WORDS 60
#define MAX_STEPS 8192
/* These registers point to the iterator's arguments and to the listed object. */
enum { ARGUMENTS = 6, OBJECT = 7, STACK = 10 };

static const struct {
	const char *iterator, *type;
	int16_t argument;
} of[] = { [LIST_THREADS] = { "bpf_iter_task", "task_struct", 8 },
	       [LIST_FILES] = { "bpf_iter_task_file", "file", 24 },
	       [LIST_MAPPINGS] = { "bpf_iter_task_vma", "vm_area_struct", 16 },
	       [LIST_SOCKETS] = { "bpf_iter_tcp", "tcp_sock", 8 } };
#define DESCRIPTOR_ARGUMENT 16

struct program {
	struct bpf_insn steps[MAX_STEPS];
	int count;
};

static void add(struct program *program, uint8_t code, uint8_t to, uint8_t from, int offset, int value)
{
	if (program->count < MAX_STEPS)
		program->steps[program->count++] = (struct bpf_insn){ code, to, from, (int16_t)offset, value };
}

#define LOAD(to, from, at) add(program, BPF_LDX | BPF_MEM | BPF_DW, to, from, at, 0)
#define CLEAR(at) add(program, BPF_ST | BPF_MEM | BPF_DW, STACK, 0, at, 0)
#define COPY(to, from) add(program, BPF_ALU64 | BPF_MOV | BPF_X, to, from, 0, 0)
#define SET(to, value) add(program, BPF_ALU64 | BPF_MOV | BPF_K, to, 0, 0, value)
#define INCREASE(to, value) add(program, BPF_ALU64 | BPF_ADD | BPF_K, to, 0, 0, value)
#define CALL(helper) add(program, BPF_JMP | BPF_CALL, 0, 0, 0, helper)

/* Emits code that reads from `offset` past the address in register 3 into a word of the stack. */
static void add_read(struct program *program, int offset, int bytes, int word)
{
	CLEAR(word);
	COPY(1, STACK);
	INCREASE(1, word);
	SET(2, bytes);
	INCREASE(3, offset);
	CALL(BPF_FUNC_probe_read_kernel);
}

static void add_last_read(struct program *program, struct bit_place place, const struct btf_type *type, const char *rest, int word)
{
	const int is_whole_word = *rest == '@' || btf_kind(type) == BTF_KIND_PTR || type->size > 8;
	const int bytes = place.width != 0 ? (place.bit % 8 + place.width + 7) / 8 : is_whole_word ? 8 : (int)type->size;
	add_read(program, place.bit / 8 + (*rest == '@' ? atoi(rest + 1) : 0), bytes, word);
	if (place.width == 0)
		return;
	LOAD(1, STACK, word);
	add(program, BPF_ALU64 | BPF_LSH | BPF_K, 1, 0, 0, 64 - place.bit % 8 - place.width);
	add(program, BPF_ALU64 | BPF_RSH | BPF_K, 1, 0, 0, 64 - place.width);
	add(program, BPF_STX | BPF_MEM | BPF_DW, STACK, 1, word, 0);
}

/* Returns 0 if the kernel's structs have no such path. The path ends at "|". */
static int add_path(struct program *program, const struct btf_type *type, const char *path, int word)
{
	COPY(3, OBJECT);
	if (*path == ':') {
		const size_t cast = strcspn(path, ".");
		type = btf_plain(btf_id(BTF_KIND_STRUCT, strndupa(path + 1, cast - 1)));
		path += cast + 1;
	}
	for (struct bit_place place = { 0, 0 };; path += 1) {
		const size_t length = strcspn(path, ".|:@");
		if ((type = btf_member(type, path, length, &place)) == NULL)
			return 0;
		path += length;
		if (*path != '.' && *path != ':') {
			add_last_read(program, place, type, path, word);
			return 1;
		}
		if (btf_kind(type) != BTF_KIND_PTR)
			continue;
		add_read(program, place.bit / 8, 8, word);
		LOAD(3, STACK, word);
		place.bit = 0;
		const size_t cast = strcspn(path, ".");
		type = btf_plain(cast == 0 ? type->type : btf_id(BTF_KIND_STRUCT, strndupa(path + 1, cast - 1)));
		path += cast;
	}
}

static int add_word(struct program *program, const struct btf_type *type, const char *paths, int word)
{
	if (strcmp(paths, "fd") == 0) {
		add(program, BPF_LDX | BPF_MEM | BPF_W, 1, ARGUMENTS, DESCRIPTOR_ARGUMENT, 0);
		add(program, BPF_STX | BPF_MEM | BPF_DW, STACK, 1, word, 0);
		return 1;
	}
	if (strcmp(paths, "self") == 0) {
		add(program, BPF_STX | BPF_MEM | BPF_DW, STACK, OBJECT, word, 0);
		return 1;
	}
	for (const int before = program->count; *paths != 0; paths += 1, program->count = before) {
		if (add_path(program, type, paths, word))
			return 1;
		if ((paths = strchr(paths, '|')) == NULL)
			return 0;
	}
	CLEAR(word);
	return 1;
}

static int add_part(struct program *program, const struct btf_type *type, const char *const *paths, int words)
{
	for (int at = 0; at < words; at += 1)
		if (!add_word(program, type, paths[at], 8 * (at - words)))
			return 0;
	/* The first argument leads to the output. */
	LOAD(1, ARGUMENTS, 0);
	LOAD(1, 1, 0);
	COPY(2, STACK);
	INCREASE(2, -8 * words);
	SET(3, 8 * words);
	CALL(BPF_FUNC_seq_write);
	return 1;
}

/*
 * A busy server has tens of thousands of sockets in TIME_WAIT, so only those are listed that have lately had a packet. Each sets
 * their timer anew, and a peer that was restored itself repeats its FIN after 3, 6 and 12 s.
 * The same small structure also serves FIN_WAIT2, which is always listed.
 */
static int skip_old_time_wait(struct program *program)
{
	enum { TIME_WAIT_SECONDS = 60, RECENT_SECONDS = 15 };
	const struct btf_type *type = btf_plain(btf_id(BTF_KIND_STRUCT, "inet_timewait_sock"));
	struct timespec tick;
	if (clock_getres(CLOCK_MONOTONIC_COARSE, &tick) != 0 || !add_path(program, type, "__tw_common.skc_state", -8) ||
	    !add_path(program, type, "tw_substate", -16) || !add_path(program, type, "tw_timer.expires", -24))
		return 0;
	CALL(BPF_FUNC_jiffies64);
	INCREASE(0, (int)((TIME_WAIT_SECONDS - RECENT_SECONDS) * 1000000000LL / tick.tv_nsec));
	LOAD(1, STACK, -8);
	LOAD(2, STACK, -16);
	LOAD(3, STACK, -24);
	add(program, BPF_JMP | BPF_JNE | BPF_K, 1, 0, 4, TCP_TIME_WAIT);
	add(program, BPF_JMP | BPF_JNE | BPF_K, 2, 0, 3, TCP_TIME_WAIT);
	add(program, BPF_JMP | BPF_JGT | BPF_X, 3, 0, 2, 0);
	SET(0, 0);
	add(program, BPF_JMP | BPF_EXIT, 0, 0, 0, 0);
	return 1;
}

static int write_program(struct program *program, enum listed listed, const char *const *paths, int words)
{
	const struct btf_type *type = btf_plain(btf_id(BTF_KIND_STRUCT, of[listed].type));
	COPY(ARGUMENTS, 1);
	LOAD(OBJECT, ARGUMENTS, of[listed].argument);
	/* The iterator's last call has a NULL object. */
	const int jump = program->count;
	add(program, BPF_JMP | BPF_JEQ | BPF_K, OBJECT, 0, 0, 0);
	if (listed == LIST_SOCKETS && !skip_old_time_wait(program))
		return 0;
	for (int first = 0; first < words; first += PART_WORDS)
		if (!add_part(program, type, paths + first, words - first < PART_WORDS ? words - first : PART_WORDS))
			return 0;
	program->steps[jump].off = (int16_t)(program->count - jump - 1);
	SET(0, 0);
	add(program, BPF_JMP | BPF_EXIT, 0, 0, 0, 0);
	return program->count < MAX_STEPS;
}

int load_listing(struct listing *listing, enum listed listed, const char *const *paths, size_t words)
{
	struct program program = { .count = 0 };
	union bpf_attr request;
	*listing = (struct listing){ listed, -1, words };
	if (!write_program(&program, listed, paths, (int)words))
		return 0;
	memset(&request, 0, sizeof(request));
	request.prog_type = BPF_PROG_TYPE_TRACING;
	request.expected_attach_type = BPF_TRACE_ITER;
	request.attach_btf_id = btf_id(BTF_KIND_FUNC, of[listed].iterator);
	request.insns = (uintptr_t)program.steps;
	request.insn_cnt = (uint32_t)program.count;
	/* Only GPL-compatible programs may read kernel structs. This licence covers the BPF instructions above. */
	request.license = (uintptr_t)"Dual MIT/GPL";
	listing->program = (int)syscall(SYS_bpf, BPF_PROG_LOAD, &request, sizeof(request));
	return listing->program >= 0;
}

/* --- lists --- */

static int open_list(const struct listing *listing, pid_t pid)
{
	/* This is the part of union bpf_iter_link_info that selects one thread, or all of a process. Older headers lack it. */
	uint32_t selection[4] = { 0 };
	selection[listing->listed == LIST_THREADS] = (uint32_t)pid;
	union bpf_attr request;
	memset(&request, 0, sizeof(request));
	request.link_create.prog_fd = (uint32_t)listing->program;
	request.link_create.attach_type = BPF_TRACE_ITER;
	if (listing->listed != LIST_SOCKETS) {
		request.link_create.iter_info = (uintptr_t)selection;
		request.link_create.iter_info_len = sizeof(selection);
	}
	int link = (int)syscall(SYS_bpf, BPF_LINK_CREATE, &request, sizeof(request));
	if (link < 0)
		return -1;
	memset(&request, 0, sizeof(request));
	request.iter_create.link_fd = (uint32_t)link;
	int opened = (int)syscall(SYS_bpf, BPF_ITER_CREATE, &request, sizeof(request));
	close(link);
	return opened;
}

/* The kernel yields up to this much in one call. */
#define PIECE_BYTES 32768

static int is_repeated(const uint64_t *words, size_t row, size_t row_words)
{
	for (size_t earlier = 0; earlier < row; earlier += 1)
		if (words[earlier * row_words] == words[row * row_words])
			return 1;
	return 0;
}

void *list(const struct listing *listing, pid_t pid, size_t *rows)
{
	const int opened = open_list(listing, pid);
	uint64_t *words = NULL;
	size_t bytes = 0, room = 0;
	ssize_t more = opened < 0 ? -1 : 1;
	for (*rows = 0; more > 0;) {
		if (bytes + PIECE_BYTES > room && (words = realloc(words, room = 2 * room + PIECE_BYTES)) == NULL)
			abort();
		if ((more = read(opened, (char *)words + bytes, PIECE_BYTES)) > 0)
			bytes += (size_t)more;
		/* Some kernels rewind at the end of a long list, and repeat its last piece for ever. */
		if (more > 0 && bytes / 8 / listing->words > *rows && is_repeated(words, *rows, listing->words))
			more = 0;
		else
			*rows = bytes / 8 / listing->words;
	}
	if (opened >= 0)
		close(opened);
	if (more == 0)
		return realloc(words, *rows * listing->words * 8 + 1);
	free(words);
	return NULL;
}
