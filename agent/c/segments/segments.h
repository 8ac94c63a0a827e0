/* The parts of the program that segments.c describes. */
#define _GNU_SOURCE
#include <stdint.h>

#define PAGE 4096UL
#define BATCH_BYTES (512 * 1024)
#define MAX_THREADS 8

/* The same layout as the head of a run in agent/migration/pages/page-run.ts. */
struct run {
	uint64_t offset;
	uint32_t pages, kind;
};
enum { HOLE, CONTENT };

/* Returns a copy of the agent's descriptor. */
int parents(int descriptor);
void *checked(void *memory);
/* Runs `work` on `wanted` threads, including this one. */
void on_threads(int wanted, void *(*work)(void *), void *argument);

void scan_all(void);
void fill_all(void);

/* These are in marks.c. `doubted` has a byte for each page of the mapping, which is set when the page may have been written. */
void watch_process(int pid, int userfaultfd);
void watch_mapping(uint64_t start, uint64_t pages, unsigned char *doubted);
int collect_marks(int threads, int resets);
void end_watch(void);
