/*
 * The holder holds state of the kernel through freezes, and checks from inside that nothing has changed. Each kind of state is a
 * function that runs in a process of its own: it sets its state up at random, calls hold(), and checks. The kinds in this folder
 * provoke the faults that Godwit corrects in CRIU, for the self-test. test/churn/holder adds all others.
 */
#pragma once

#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#define PAGE 4096UL
#define MS 1000000L

void add_kind(const char *name, void (*run)(void));
#define KIND(name) \
	static void name(void); \
	__attribute__((constructor)) static void add_##name(void) \
	{ \
		add_kind(#name, name); \
	} \
	static void name(void)

/* Whether this is the self-test, which plays a part in some kinds. */
extern int is_self_test;
/* The factor by which kinds that keep working slow down, for an emulated machine. */
extern long slowness;

/* Says that the state is set up, and returns when it is to be checked. */
void hold(void);
/* Like hold(), but does not block, for a kind that keeps working. Returns 0 when the kind must end. */
int goes_on(void);
/* Waits as hold() does, for the other tasks of a kind. */
void stand_by(void);
/* Forks. Returns 1 in the child, and 0 in the parent once the child has called stand_by(). A kind ends after its children. */
int in_child(void);

__attribute__((noreturn)) void wrong(const char *what, int line);
#define MUST(condition) ((condition) ? (void)0 : wrong(#condition, __LINE__))
/* Skips the kind if this kernel, sandbox or user lacks a feature that it needs. */
void needs(int is_offered);

long below(long bound);
int64_t clock_ns(clockid_t clock);
struct timespec span_of(int64_t ns);
/* Returns a file name that no other kind uses. The file is removed when the kind ends. */
const char *own_name(const char *word);
/* Returns a descriptor of a new file with one page. */
int own_file(const char *word);
void *map_page(int flags, int descriptor);
sigset_t block_signal(int signal);
/* Lets the signal do nothing but end a wait. */
void interrupt_by(int signal);
pthread_t start_thread(void *(*run)(void *), void *argument);
