/*
 * The program of `godwit doctor --try`, and the only file of its image.
 *
 *   godwit-trial serve FILE     counts the requests of each connection, in its memory and in the file
 *   godwit-trial ask ADDRESS    connects to that server
 *
 * From SIGUSR1 on, the client sends requests all the time. At SIGUSR2 it stops that, both sides check all that they have,
 * and it prints "checked N". It also checks at its start. Whoever finds a fault says so and exits.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

/* Each of these is above MIN_CROWD of agent/model/crowd-size.ts. */
enum { CHILDREN = 8, THREADS = 100, CONNECTIONS = 300 };
/* The server has enough memory to be restored by the pager. */
enum { HEAP_WORDS = (52 << 20) / 8, OWN_WORDS = 1024, STACK_BYTES = 1 << 20 };
enum { PORT = 7000, CONNECT_PATIENCE_S = 60, REQUEST_EVERY_NS = 20 * 1000 * 1000 };

struct request {
	uint32_t connection, count, checks_all;
};

static struct {
	pthread_barrier_t barrier;
	uint64_t roll_calls;
} *shared;
static int sockets[CONNECTIONS];
static uint32_t counts[CONNECTIONS];

static void fill(volatile uint64_t *words, size_t length, uint64_t seed)
{
	for (size_t i = 0; i < length; i++)
		words[i] = seed + i / 64;
}

static void compare(const volatile uint64_t *words, size_t length, uint64_t seed)
{
	for (size_t i = 0; i < length; i++)
		if (words[i] != seed + i / 64)
			errx(1, "the memory of task %d has changed at %p", gettid(), (const void *)&words[i]);
}

/* Threads and children wait here, so they cost a slow host nothing between two checks. */
static void *answer_roll_calls(void *unused)
{
	uint64_t own[OWN_WORDS];
	for (uint64_t calls = 1;; calls++) {
		fill(own, OWN_WORDS, calls << 32 | (uint32_t)gettid());
		pthread_barrier_wait(&shared->barrier);
		compare(own, OWN_WORDS, shared->roll_calls << 32 | (uint32_t)gettid());
		pthread_barrier_wait(&shared->barrier);
	}
	return unused;
}

static void call_roll(void)
{
	shared->roll_calls++;
	pthread_barrier_wait(&shared->barrier);
	pthread_barrier_wait(&shared->barrier);
}

static void end(int number)
{
	static const char words[] = "a child has ended\n";
	if (number == SIGCHLD)
		(void)!write(STDERR_FILENO, words, sizeof(words) - 1);
	_exit(number == SIGCHLD);
}

static void start_tasks(void)
{
	const struct sigaction ending = { .sa_handler = end, .sa_flags = SA_NOCLDSTOP };
	pthread_barrierattr_t sharing;
	pthread_attr_t settings;
	pthread_t thread;
	sigaction(SIGCHLD, &ending, NULL);
	sigaction(SIGTERM, &ending, NULL);
	shared = mmap(NULL, sizeof(*shared), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (shared == MAP_FAILED)
		err(1, "cannot map shared memory");
	pthread_barrierattr_init(&sharing);
	pthread_barrierattr_setpshared(&sharing, PTHREAD_PROCESS_SHARED);
	pthread_barrier_init(&shared->barrier, &sharing, 1 + CHILDREN + THREADS);
	for (int i = 0; i < CHILDREN; i++) {
		const pid_t child = fork();
		if (child < 0)
			err(1, "cannot fork");
		if (child == 0)
			answer_roll_calls(NULL);
	}
	pthread_attr_init(&settings);
	pthread_attr_setstacksize(&settings, STACK_BYTES);
	for (int i = 0; i < THREADS; i++)
		if ((errno = pthread_create(&thread, &settings, answer_roll_calls, NULL)) != 0)
			err(1, "cannot start a thread");
}

static void send_request(int socket, struct request request)
{
	if (send(socket, &request, sizeof(request), MSG_NOSIGNAL) != sizeof(request))
		err(1, "a connection has broken");
}

static struct request receive_request(int socket)
{
	struct request request;
	const ssize_t bytes = recv(socket, &request, sizeof(request), MSG_WAITALL);
	if (bytes < 0)
		err(1, "a connection has broken");
	if (bytes != sizeof(request))
		errx(1, "a connection was closed");
	if (request.connection >= CONNECTIONS || request.count != ++counts[request.connection])
		errx(1, "a request was lost or repeated");
	return request;
}

static void store_count(int file, struct request request)
{
	const off_t at = (off_t)request.connection * 4096;
	uint32_t before = 0;
	if (pread(file, &before, sizeof(before), at) < 0 || pwrite(file, &request.count, sizeof(before), at) != sizeof(before))
		err(1, "cannot use the volume");
	if (before + 1 != request.count)
		errx(1, "the volume has lost a write");
}

static void serve(const char *path)
{
	const struct sockaddr_in any = { .sin_family = AF_INET, .sin_port = htons(PORT) };
	const int listener = socket(AF_INET, SOCK_STREAM, 0), events = epoll_create1(0), file = open(path, O_RDWR | O_CREAT, 0600);
	uint64_t *heap = malloc(HEAP_WORDS * sizeof(*heap));
	if (file < 0 || heap == NULL || bind(listener, &any, sizeof(any)) != 0 || listen(listener, CONNECTIONS) != 0)
		err(1, "cannot start the server");
	fill(heap, HEAP_WORDS, 1);
	for (int i = 0; i < CONNECTIONS; i++) {
		struct epoll_event event = { .events = EPOLLIN, .data.fd = accept(listener, NULL, NULL) };
		if (event.data.fd < 0 || epoll_ctl(events, EPOLL_CTL_ADD, event.data.fd, &event) != 0)
			err(1, "cannot accept a connection");
	}
	for (;;) {
		struct epoll_event event;
		if (epoll_wait(events, &event, 1, -1) != 1) {
			if (errno == EINTR)
				continue;
			err(1, "cannot wait for requests");
		}
		const struct request request = receive_request(event.data.fd);
		store_count(file, request);
		if (request.checks_all) {
			compare(heap, HEAP_WORDS, 1);
			call_roll();
		}
		send_request(event.data.fd, request);
	}
}

/* The server may not listen yet, and its host may not have heard of this container. */
static int connect_to(const char *address)
{
	const struct sockaddr_in server = { .sin_family = AF_INET, .sin_port = htons(PORT), .sin_addr.s_addr = inet_addr(address) };
	for (const time_t began = time(NULL);; usleep(100 * 1000)) {
		const int one = socket(AF_INET, SOCK_STREAM, 0);
		if (connect(one, &server, sizeof(server)) == 0)
			return one;
		if (time(NULL) - began > CONNECT_PATIENCE_S)
			err(1, "cannot connect to the server at %s", address);
		close(one);
	}
}

static void ask_on(uint32_t connection, int checks_all)
{
	send_request(sockets[connection], (struct request){ connection, counts[connection] + 1, (uint32_t)checks_all });
	if (receive_request(sockets[connection]).connection != connection)
		errx(1, "an answer came on the wrong connection");
}

static void ask(const char *address, const sigset_t *orders)
{
	const struct timespec pause = { .tv_nsec = REQUEST_EVERY_NS };
	for (int i = 0; i < CONNECTIONS; i++)
		sockets[i] = connect_to(address);
	for (unsigned checks = 1, next = 0;; checks++) {
		for (uint32_t i = 0; i < CONNECTIONS; i++)
			ask_on(i, i == 0);
		call_roll();
		dprintf(STDOUT_FILENO, "checked %u\n", checks);
		for (int is_busy = 0, order; (order = sigtimedwait(orders, NULL, is_busy ? &pause : NULL)) != SIGUSR2;) {
			is_busy |= order == SIGUSR1;
			if (is_busy)
				ask_on(next++ % CONNECTIONS, 0);
		}
	}
}

int main(int argc, char **argv)
{
	sigset_t orders;
	if (argc != 3 || (strcmp(argv[1], "serve") != 0 && strcmp(argv[1], "ask") != 0))
		errx(2, "usage: godwit-trial serve FILE | ask ADDRESS");
	sigemptyset(&orders);
	sigaddset(&orders, SIGUSR1);
	sigaddset(&orders, SIGUSR2);
	sigprocmask(SIG_BLOCK, &orders, NULL);
	start_tasks();
	if (strcmp(argv[1], "serve") == 0)
		serve(argv[2]);
	else
		ask(argv[2], &orders);
}
