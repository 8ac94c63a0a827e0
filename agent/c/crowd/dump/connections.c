/* Chooses the connections that only one process has, and reads them. */
#define _GNU_SOURCE
#include <fcntl.h>
#include <sys/epoll.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "../tcp.h"
#include "../workers.h"
#include "crowd.h"

/* The target has all connections open at once, and needs some descriptors besides. */
#define OTHER_DESCRIPTORS 1000

/* An array of struct file *. */
static struct bytes sockets;
#define SOCKETS ((struct file **)sockets.data)

static int take(const struct file *file)
{
	static __thread int process = -1, of;
	if (of != file->process->pid) {
		close(process);
		process = (int)syscall(SYS_pidfd_open, of = file->process->pid, 0);
	}
	return (int)syscall(SYS_pidfd_getfd, process, file->descriptor, 0);
}

#define KINDS 8

/* Reading traits is the slowest part, so they are cached for sockets whose kernel fields (trait_words) are equal. */
static const struct traits *traits_of(const struct file *file, int socket)
{
	static __thread struct {
		const struct trait_words *words;
		struct traits traits;
	} kinds[KINDS];
	static __thread size_t next;
	for (size_t at = 0; file->traits != NULL && at < KINDS; at += 1)
		if (kinds[at].words != NULL && memcmp(&kinds[at].words->traits, &file->traits->traits, sizeof(file->traits->traits)) == 0)
			return &kinds[at].traits;
	const size_t at = next++ % KINDS;
	const int is_read = read_traits(socket, &kinds[at].traits);
	kinds[at].words = is_read ? file->traits : NULL;
	return is_read ? &kinds[at].traits : NULL;
}

static void read_one(size_t at)
{
	struct file *file = SOCKETS[at];
	const int socket = (file->words->flags & ~(uint64_t)O_NONBLOCK) == O_RDWR ? take(file) : -1;
	const struct traits *traits = socket < 0 ? NULL : traits_of(file, socket);
	file->is_plain = traits != NULL && read_connection(socket, traits, (file->words->flags & O_NONBLOCK) == 0, &file->state);
	close(socket);
}

static int by_inode(const void *one, const void *other)
{
	const uint64_t a = (*(struct file *const *)one)->words->inode, b = (*(struct file *const *)other)->words->inode;
	return (a > b) - (a < b);
}

static struct file *socket_of(const struct watch *watch)
{
	const struct file wanted = { .words = &(struct file_words){ .inode = watch->inode } }, *key = &wanted;
	struct file **found = sockets.used == 0 ? NULL : bsearch(&key, SOCKETS, COUNT(sockets, key), sizeof(key), by_inode);
	return found != NULL && (*found)->words->device == watch->device ? *found : NULL;
}

/* An epoll watch can be restored only if the socket's process alone has the instance, and the descriptor is the same. */
static void check_watches(const struct file *instance)
{
	EACH(const struct watch, watch, instance->watches) {
		struct file *socket = socket_of(watch);
		if (socket != NULL && (socket->process != instance->process || socket->descriptor != watch->descriptor || !instance->is_own))
			socket->is_plain = 0;
	}
}

void choose_connections(void)
{
	struct rlimit most;
	getrlimit(RLIMIT_NOFILE, &most);
	EACH_PROCESS(process)
		EACH_FILE(file, process)
			if (crowd.takes_connections && (process->gives_connections || process->may_be_sibling) && file->kind == SOCKET &&
			    file->is_own && COUNT(sockets, file) + OTHER_DESCRIPTORS < most.rlim_max)
				append(&sockets, &file, sizeof(file));
	if (sockets.used == 0)
		return;
	EACH_PROCESS(process)
		if (process->gives_connections)
			list_traits(process);
	for_each(COUNT(sockets, struct file *), read_one);
	qsort(SOCKETS, COUNT(sockets, struct file *), sizeof(struct file *), by_inode);
	EACH_PROCESS(process)
		EACH_FILE(file, process)
			check_watches(file);
}

/* Adds the steps for a process's connections and returns their count. descriptors.c adds a sibling's epoll watches. */
size_t add_connections(struct bytes *steps, const struct process *process)
{
	size_t count = 0;
	EACH_FILE(file, process)
		count += (size_t)file->is_plain;
	size_t left = count;
	EACH_FILE(file, process)
		if (file->is_plain)
			ADD_STEP(steps, STEP_PLACE, .number = file->descriptor, .flags = file->closes_at_exec ? O_CLOEXEC : 0, .value = left--);
	if (process->model != NULL)
		return count;
	EACH_FILE(instance, process)
		EACH(const struct watch, watch, instance->watches)
			if (socket_of(watch) != NULL && socket_of(watch)->is_plain)
				ADD_STEP(steps, STEP_WATCH, .start = (uint64_t)instance->descriptor, .number = watch->descriptor,
				         .flags = (int32_t)watch->events, .value = watch->data);
	return count;
}

static void add_states(struct bytes *steps, const struct process *process)
{
	EACH_FILE(file, process)
		if (file->is_plain)
			append(steps, file->state.data, file->state.used);
}

/* Adds the states in the order of their STEP_PLACE steps: a process's connections, then those of its siblings. */
void add_connection_states(struct bytes *steps)
{
	EACH_PROCESS(process) {
		if (process->model == NULL)
			add_states(steps, process);
		if (process->has_siblings)
			EACH_PROCESS(sibling)
				if (sibling->model == process)
					add_states(steps, sibling);
	}
}
