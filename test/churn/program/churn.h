/*
 * A program that changes its memory and files at random, and keeps a model of what they must hold.
 *
 * All threads and processes take turns under one lock, so an operation and its change to the model are one step.
 * Only direct I/O goes on outside the lock. Its pages are marked BUSY meanwhile, and no operation picks those.
 */
#pragma once
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <semaphore.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#define PAGE 4096L
#define COUNT(array) ((int)(sizeof(array) / sizeof *(array)))
#define READ_WRITE (PROT_READ | PROT_WRITE)
#define MUST(condition) ((condition) ? (void)0 : wrong("%s:%d: %s failed: %m", __FILE_NAME__, __LINE__, #condition))

enum {
	HUGE_PAGES = 512,
	HOT_PAGES = 1024, /* Most operations pick from the first pages of the arena, so the others rest for long. */
	ARENA_PAGES = 4096, /* The ballast lies behind these. It is only written, and seldom. */
	FILES = 6, /* Objects 1 to FILES are files, and the others are segments. */
	OBJECTS = 13,
	BLOCKS = 96,
	DIRECT_BLOCKS = 256,
	PROCESSES = 4,
	MAX_KINDS = 64,
};

/* The content of a page follows from `body`, except for one word, which holds `spot` unless that is 0. */
struct stamp {
	uint32_t body, spot;
};
#define ZEROS ((struct stamp){0, 0})

enum {
	MAPPED = 1,
	SHARED = 2,
	COPIED = 4, /* This page of a private file mapping was written, so it no longer follows the file. */
	FREED = 8, /* After MADV_FREE, the kernel may replace the content by zeros at any time. */
	GUARD = 16,
	WIPE_ON_FORK = 32,
	DONT_FORK = 64,
	BUSY = 128,
	WHOLE = 256, /* The page belongs to a segment that is only attached and detached as a whole. */
};

/* The model of one page of the arena, which is a fixed range of addresses in each process. */
struct page {
	struct stamp stamp;
	uint32_t cuts; /* The value of the block's `cuts` when the page was copied. */
	uint16_t flags;
	uint8_t protection, object, block;
	uint8_t last_kind; /* The operation that changed the page last, for reports. */
};

struct block {
	struct stamp stamp;
	uint32_t cuts; /* Counts truncations, because they also discard the private copies of a block. */
	bool busy;
};

/* The model of a file or a shared segment. */
struct object {
	int blocks, name;
	unsigned users; /* Has a bit for each process that may have the segment mapped. */
	struct block block[BLOCKS];
};

/* The part of the model that all processes share. */
struct world {
	sem_t lock;
	uint32_t last_stamp, asked;
	int workers;
	struct {
		bool lives;
		uint32_t answered;
	} process[PROCESSES];
	struct object object[OBJECTS];
	struct block direct[DIRECT_BLOCKS];
	uint64_t done[MAX_KINDS], lacking[MAX_KINDS];
};

struct range {
	int first, pages;
};
#define EACH(at, range) for (int at = (range).first; at < (range).first + (range).pages; at++)

/* An operation is IDLE if it finds nothing to work on, and LACKING if the kernel or the sandbox does not offer it. */
enum outcome { DONE, IDLE, LACKING };
typedef enum outcome operation(void);
struct kind {
	const char *name;
	int weight;
	operation *run;
};
typedef bool page_test(const struct page *);

/* main.c */
extern struct options {
	uint64_t seed;
	int ballast_pages, pause_us, patience_s;
	const char *folder, *shm;
} options;
extern struct world *world;
extern int self; /* The index of this process in world->process. */
void lock(void), unlock(void), step(void), check_process(void);
_Noreturn void work(void);
_Noreturn void wrong(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* kinds.c */
extern const struct kind kinds[];
extern const int kind_count;
extern int current_kind;
bool switch_off(const char *name), is_on(const char *name);
void run_any_kind(void);

/* content.c */
void seed_random(uint64_t seed);
uint32_t below(uint32_t limit);
bool one_in(uint32_t times);
struct stamp new_stamp(void);
void fill(void *page, struct stamp), poke(void *page, struct stamp *);
bool holds(const void *page, struct stamp, bool or_zeros), holds_spot(const void *page, struct stamp);
const char *difference(const void *page, struct stamp);

/* arena.c */
extern struct page *pages;
void open_arena(void), check_arena(void);
char *address(int at);
page_test is_idle, is_replaceable, is_mapped, is_piece, is_anonymous, is_readable, is_writable, is_buffer;
int any_length(void);
bool pick(page_test *, int most, struct range *), all(page_test *, struct range);
struct stamp expected(int at);
void check_page(int at), audit(struct range), write_pages(struct range);
void note_write(int at, struct stamp), note_discard(int at), note_flags(struct range, int set, int clear);
void note_mapping(struct range, int flags, int object, int block), unmap(struct range);
operation op_read, op_write, op_poke, op_ballast;

/* mappings.c */
void map_anonymous(struct range);
operation op_mmap, op_munmap, op_mprotect, op_protect_none, op_protect_exec, op_remap_move, op_remap_grow, op_remap_shrink, op_remap_back,
    op_remap_dontunmap;

/* advice.c */
operation op_dontneed, op_free, op_remove, op_wipeonfork, op_dontfork, op_populate, op_pageout, op_huge, op_huge_zero, op_collapse,
    op_guard, op_guard_file, op_guard_shared, op_guard_remove, op_clear_refs;

/* segments.c */
void give_up_segment(int number);
operation op_shared_anonymous, op_memfd, op_system_v, op_unlinked;

/* files.c */
void create_files(void), check_files(void);
operation op_map_private, op_map_shared, op_map_briefly, op_file_write, op_file_read, op_truncate, op_hole, op_rename;

/* transfers.c */
void create_direct_file(void), check_direct_file(void), finish_transfers(void), forget_transfers(void);
bool prepare_transfers_for_fork(void);
operation op_direct_read, op_direct_write, op_aio_read, op_aio_write, op_aio_reap, op_vmsplice, op_vm_writev, op_proc_mem;

/* heap.c */
void open_heap(void), check_heap(void), keep_busy(void), drop_busy_pages(void);
operation op_brk, op_remap_busy, op_remap_tail;

/* processes.c */
void reap_children(void), exit_if_old(void);
operation op_thread, op_fork;
