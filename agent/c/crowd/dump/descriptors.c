/* Plans how a fork of the model gets a sibling's descriptors: it keeps the shared ones, and opens the others. */
#define _GNU_SOURCE
#include <fcntl.h>
#include <linux/kcmp.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "crowd.h"

/* O_LARGEFILE. The C library defines it as 0, but the kernel sets this bit. */
#define LARGE_FILE 0100000
/* Checking the watches of an epoll instance takes quadratic time, here and in the kernel. */
#define MAX_OWN_WATCHES 4096
#define PLAIN_FLAGS (O_ACCMODE | O_APPEND | O_NONBLOCK | O_SYNC | O_DIRECT | O_NOFOLLOW | LARGE_FILE)

static int highest_of(const struct process *process)
{
	return process->file_count == 0 ? 0 : process->files[process->file_count - 1].descriptor;
}

/* While a process creates its crowd, it keeps the descriptors from the porter above its own highest one. */
int has_room_for_descriptors(const struct process *process)
{
	return (rlim_t)highest_of(process) + 4 * MAX_PASSED + 8 < process->probe->settings.limits[RLIMIT_NOFILE].rlim_max ||
	       leave_to_criu("a process is close to its limit of open files");
}

static const struct file *file_at(const struct process *process, int descriptor)
{
	size_t low = 0, high = process->file_count;
	while (low < high)
		if (process->files[(low + high) / 2].descriptor < descriptor)
			low = (low + high) / 2 + 1;
		else
			high = (low + high) / 2;
	return low < process->file_count && process->files[low].descriptor == descriptor ? &process->files[low] : NULL;
}

static int is_shared(const struct file *one, const struct file *other)
{
	return one != NULL && other != NULL && !one->is_own && !other->is_own &&
	       syscall(SYS_kcmp, one->process->pid, other->process->pid, KCMP_FILE, one->descriptor, other->descriptor) == 0;
}

static int add_own(struct process *sibling, const struct file *file)
{
	const struct file_words *words = file->words;
	struct step step = { .number = file->descriptor, .flags = file->closes_at_exec ? O_CLOEXEC : 0, .mode = (int32_t)words->flags };
	const char *path = "";
	char link[32];
	snprintf(link, sizeof(link), "fd/%d", file->descriptor);
	if (!file->is_own || (words->flags & ~(uint64_t)PLAIN_FLAGS) != 0)
		return 0;
	if (file->kind == REGULAR_FILE) {
		step.kind = STEP_OPEN;
		step.value = words->position;
		path = path_for(sibling, (struct path){ words->name, words->mount, step.mode & O_ACCMODE, .is_mapped = 0 }, link);
	} else if (file->kind == SIGNALFD) {
		step.kind = STEP_SIGNALFD;
		step.value = file->signals;
	} else if (file->kind == EPOLL && (words->flags & O_NONBLOCK) == 0 && COUNT(file->watches, struct watch) <= MAX_OWN_WATCHES) {
		step.kind = STEP_EPOLL;
	}
	if (step.kind != 0 && path != NULL)
		add_step_with(&sibling->steps, step, path, strlen(path) + 1);
	return step.kind != 0 && path != NULL;
}

/* An instance goes on watching a file whose descriptor was closed or replaced, as long as the file is open elsewhere. */
static int add_watches(struct process *sibling, const struct file *instance)
{
	size_t at = 0;
	EACH(const struct watch, watch, instance->watches) {
		struct kcmp_epoll_slot slot = { (uint32_t)instance->descriptor, (uint32_t)watch->descriptor, 0 };
		for (size_t earlier = 0; earlier < at; earlier += 1)
			slot.toff += ((const struct watch *)instance->watches.data)[earlier].descriptor == watch->descriptor;
		if (syscall(SYS_kcmp, sibling->pid, sibling->pid, KCMP_EPOLL_TFD, watch->descriptor, &slot) != 0)
			return 0;
		ADD_STEP(&sibling->steps, STEP_WATCH, .start = slot.efd, .number = watch->descriptor, .flags = (int32_t)watch->events,
		         .value = watch->data);
		at += 1;
	}
	return 1;
}

/* CRIU dumps a shared epoll instance, and would not find the sibling's file. connections.c has checked the sockets. */
static int may_be_watched_elsewhere(const struct process *sibling)
{
	int shares_instance = 0, has_watched_file = 0;
	EACH_FILE(file, sibling) {
		shares_instance |= file->kind == EPOLL && !file->is_own;
		has_watched_file |= file->is_own && file->kind != SOCKET && file->words->watchers != 0;
	}
	return shares_instance && has_watched_file;
}

int add_descriptors(struct process *sibling)
{
	EACH_FILE(theirs, sibling->model) {
		const struct file *own = file_at(sibling, theirs->descriptor);
		if (!is_shared(own, theirs))
			ADD_STEP(&sibling->steps, STEP_CLOSE, .number = theirs->descriptor);
		else if (own->closes_at_exec != theirs->closes_at_exec)
			ADD_STEP(&sibling->steps, STEP_MARK, .number = own->descriptor, .flags = own->closes_at_exec);
	}
	EACH_FILE(file, sibling)
		if (!file->is_plain && !is_shared(file, file_at(sibling->model, file->descriptor)) && !add_own(sibling, file))
			return leave_to_criu("a process has an open file that it neither shares with its siblings nor can open by itself");
	add_connections(&sibling->steps, sibling);
	EACH_FILE(file, sibling)
		if (file->is_own && !add_watches(sibling, file))
			return leave_to_criu("a process watches a file that it has closed");
	return !may_be_watched_elsewhere(sibling) || leave_to_criu("a process shares an epoll instance");
}
