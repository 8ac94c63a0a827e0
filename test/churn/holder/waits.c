/* Waits and timers. They are short enough to fall due in a freeze: each wait lasts its time, and each timer arrives once. */
#include "holder.h"

#include <linux/futex.h>
#include <sys/epoll.h>
#include <sys/select.h>
#include <sys/timerfd.h>

/* A container's clock may include a part of the blackout, and the machine may be busy. */
#define LATE (20000 * MS * slowness)

static int64_t now(void)
{
	return clock_ns(CLOCK_MONOTONIC);
}

static int64_t some_time(void)
{
	return (20 + below(1500)) * MS;
}

enum { WAYS_TO_WAIT = 9 };

/* Returns whether the call has ended because its time was up. */
static int wait_for(int way, int64_t ns)
{
	struct timespec span = span_of(ns), end = span_of(now() + ns);
	int word = 0;
	switch (way) {
	case 0:
		return syscall(SYS_nanosleep, &span, NULL) == 0;
	case 1:
		return clock_nanosleep(CLOCK_BOOTTIME, 0, &span, &span) == 0;
	case 2:
		return clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &end, NULL) == 0;
	case 3:
		return poll(NULL, 0, (int)(ns / MS)) == 0;
	case 4:
		return ppoll(NULL, 0, &span, NULL) == 0;
	case 5:
		return syscall(SYS_select, 0, NULL, NULL, NULL, &(struct timeval){ span.tv_sec, span.tv_nsec / 1000 }) == 0;
	case 6:
		return pselect(0, NULL, NULL, NULL, &span, NULL) == 0;
	case 7:
		return syscall(SYS_futex, &word, FUTEX_WAIT_PRIVATE, 0, &span) < 0 && errno == ETIMEDOUT;
	default:
		return syscall(SYS_futex, &word, FUTEX_WAIT_BITSET_PRIVATE, 0, &end, NULL, -1) < 0 && errno == ETIMEDOUT;
	}
}

static void *keep_waiting(void *way)
{
	while (goes_on()) {
		const int64_t ns = some_time(), began = now();
		MUST(wait_for((int)(long)way, ns));
		MUST(now() - began >= ns && "no wait ends early");
		MUST(now() - began < ns + LATE);
	}
	return NULL;
}

KIND(timed_waits)
{
	pthread_t threads[WAYS_TO_WAIT];
	const long first = below(WAYS_TO_WAIT), count = below(WAYS_TO_WAIT);
	for (long at = 0; at < count; at += 1)
		threads[at] = start_thread(keep_waiting, (void *)((first + 1 + at) % WAYS_TO_WAIT));
	keep_waiting((void *)first);
	for (long at = 0; at < count; at += 1)
		pthread_join(threads[at], NULL);
}

static volatile int alarms;

static void count_alarm(int signal)
{
	alarms += signal == SIGALRM;
}

/* Only the signal ends these waits, and it is blocked between them. */
KIND(alarms_end_waits)
{
	sigset_t none;
	const int instance = epoll_create1(0);
	sigemptyset(&none);
	block_signal(SIGALRM);
	MUST(sigaction(SIGALRM, &(struct sigaction){ .sa_handler = count_alarm }, NULL) == 0);
	for (int expected = 1; goes_on(); expected += 1) {
		const int64_t ns = some_time() / 8, began = now(), way = below(3);
		MUST(setitimer(ITIMER_REAL, &(struct itimerval){ .it_value = { 0, ns / 1000 } }, NULL) == 0);
		if (way == 0)
			MUST(sigsuspend(&none) < 0);
		if (way == 1)
			MUST(ppoll(NULL, 0, NULL, &none) < 0);
		while (way == 2 && alarms < expected)
			epoll_pwait(instance, &(struct epoll_event){ 0 }, 1, -1, &none);
		MUST(alarms == expected && now() - began >= ns);
	}
}

KIND(long_timers)
{
	struct itimerval left;
	struct itimerspec rest;
	timer_t gone, timer;
	const int which = (int)below(3);
	const clockid_t clock = (clockid_t[]){ CLOCK_REALTIME, CLOCK_MONOTONIC, CLOCK_BOOTTIME, CLOCK_PROCESS_CPUTIME_ID }[below(4)];
	struct sigevent event = { .sigev_notify = below(2) ? SIGEV_THREAD_ID : SIGEV_SIGNAL,
		                      .sigev_signo = SIGUSR2,
		                      ._sigev_un._tid = gettid() };
	MUST(timer_create(clock, &event, &gone) == 0 && timer_create(clock, &event, &timer) == 0 && timer_delete(gone) == 0);
	MUST(timer_settime(timer, 0, &(struct itimerspec){ { 7, 0 }, { 90000, 0 } }, NULL) == 0);
	MUST(setitimer(which, &(struct itimerval){ { 5, 0 }, { 90000, 0 } }, NULL) == 0);
	const int64_t began = now();
	hold();
	MUST(getitimer(which, &left) == 0 && timer_gettime(timer, &rest) == 0 && timer_getoverrun(gone) < 0);
	const int64_t least = 90000 - (now() - began) / (1000 * MS) - 2;
	MUST(left.it_interval.tv_sec == 5 && left.it_value.tv_sec >= least && left.it_value.tv_sec <= 90000);
	MUST(rest.it_interval.tv_sec == 7 && rest.it_value.tv_sec >= least && rest.it_value.tv_sec <= 90000);
}

KIND(timer_descriptors)
{
	const int timer = timerfd_create(CLOCK_MONOTONIC, 0), fired = timerfd_create(CLOCK_REALTIME, TFD_NONBLOCK);
	uint64_t ticks;
	MUST(timerfd_settime(fired, 0, &(struct itimerspec){ .it_value = { 0, 1 } }, NULL) == 0 && usleep(2000) == 0);
	while (goes_on()) {
		const int64_t ns = some_time() / 4, end = now() + ns, is_absolute = below(2);
		MUST(timerfd_settime(timer, is_absolute ? TFD_TIMER_ABSTIME : 0,
		                     &(struct itimerspec){ .it_value = span_of(is_absolute ? end : ns) }, NULL) == 0);
		MUST(read(timer, &ticks, sizeof(ticks)) > 0 && ticks == 1);
		MUST(now() >= end && "none fires early");
	}
	MUST(read(fired, &ticks, sizeof(ticks)) > 0 && ticks == 1 && read(fired, &ticks, sizeof(ticks)) < 0);
}

static pthread_mutex_t contended;
static int holders;

static void *contend(void *unused)
{
	while (goes_on()) {
		MUST(pthread_mutex_lock(&contended) == 0 && ++holders == 1);
		usleep(50000 * slowness);
		MUST(--holders == 0 && pthread_mutex_unlock(&contended) == 0);
	}
	return unused;
}

/* The kernel itself hands this mutex from one thread to the next. */
KIND(inheriting_mutexes)
{
	pthread_mutexattr_t inherits;
	pthread_mutexattr_init(&inherits);
	pthread_mutexattr_setprotocol(&inherits, PTHREAD_PRIO_INHERIT);
	needs(pthread_mutex_init(&contended, &inherits) == 0);
	const pthread_t one = start_thread(contend, NULL), other = start_thread(contend, NULL);
	contend(NULL);
	MUST(pthread_join(one, NULL) == 0 && pthread_join(other, NULL) == 0);
}
