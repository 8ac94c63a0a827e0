#define _GNU_SOURCE
#include <pthread.h>
#include <sched.h>
#include <stdlib.h>

#include "workers.h"

#define MAX_WORKERS 8
/* A worker takes this many consecutive indexes. */
#define SHARE 8

static size_t workers;
static pthread_barrier_t begun, ended;
static size_t next_count;
static void (*next_work)(size_t at);

static void do_share(size_t worker)
{
	pthread_barrier_wait(&begun);
	for (size_t first = worker * SHARE; first < next_count; first += workers * SHARE)
		for (size_t at = first; at < first + SHARE && at < next_count; at += 1)
			next_work(at);
	pthread_barrier_wait(&ended);
}

static cpu_set_t cores;

/* Pins a worker to its cores, because the work ends before the kernel would have balanced the threads. */
static void take_core(size_t worker)
{
	cpu_set_t own;
	CPU_ZERO(&own);
	for (size_t core = 0, seen = 0; core < CPU_SETSIZE; core += 1)
		if (CPU_ISSET(core, &cores) && seen++ % workers == worker)
			CPU_SET(core, &own);
	sched_setaffinity(0, sizeof(own), &own);
}

static void *serve(void *worker)
{
	take_core((size_t)worker);
	for (;;)
		do_share((size_t)worker);
	return NULL;
}

static void start_workers(void)
{
	pthread_t thread;
	workers = sched_getaffinity(0, sizeof(cores), &cores) == 0 ? (size_t)CPU_COUNT(&cores) : MAX_WORKERS;
	if (workers > MAX_WORKERS)
		workers = MAX_WORKERS;
	pthread_barrier_init(&begun, NULL, (unsigned int)workers);
	pthread_barrier_init(&ended, NULL, (unsigned int)workers);
	for (size_t worker = 1; worker < workers; worker += 1)
		if (pthread_create(&thread, NULL, serve, (void *)worker) != 0)
			abort();
	take_core(0);
}

void for_each(size_t count, void (*work)(size_t at))
{
	if (workers == 0)
		start_workers();
	next_count = count;
	next_work = work;
	do_share(0);
}
