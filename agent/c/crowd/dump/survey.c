/* Finds out what can be known about a container's tasks and files from outside. */
#define _GNU_SOURCE
#include <fcntl.h>
#include <linux/magic.h>
#include <stdarg.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../workers.h"
#include "crowd.h"

#define PIDFS_MAGIC 0x50494446

static const char *const task_paths[] = { OWN_WORDS(WORD_PATH) THREAD_WORDS(WORD_PATH) PROCESS_WORDS(WORD_PATH) };
static const char *const file_paths[] = { FILE_WORDS(WORD_PATH) };
static const char *const mapping_paths[] = { MAPPING_WORDS(WORD_PATH) };
static const char *const setting_paths[] = { SETTING_WORDS(WORD_PATH) };
static const char *const trait_paths[] = { "fd", TRAIT_WORDS(WORD_PATH) };
#define PATHS(paths) paths, sizeof(paths) / sizeof(*paths)

static struct listing of_tasks, of_settings, of_files, of_traits, of_mappings;
/* Kernel versions encode a file's reference count differently. This is the value for a single reference. */
static uint64_t one_reference;
static int has_failed;

int load_listings(void)
{
	size_t rows = 0;
	const int are_loaded = load_hints() && load_listing(&of_tasks, LIST_THREADS, PATHS(task_paths)) &&
	                       load_listing(&of_settings, LIST_THREADS, PATHS(setting_paths)) &&
	                       load_listing(&of_files, LIST_FILES, PATHS(file_paths)) &&
	                       load_listing(&of_mappings, LIST_MAPPINGS, PATHS(mapping_paths));
	load_listing(&of_traits, LIST_FILES, PATHS(trait_paths));
	forget_types();
	const int own = memfd_create("own", MFD_CLOEXEC);
	struct file_words *files = are_loaded ? list(&of_files, getpid(), &rows) : NULL;
	for (size_t at = 0; at < rows; at += 1)
		if (files[at].descriptor == (uint64_t)own)
			one_reference = files[at].references;
	free(files);
	close(own);
	return one_reference != 0;
}

char *read_proc(pid_t pid, const char *format, ...)
{
	static __thread struct bytes text;
	char path[96], piece[16384];
	va_list arguments;
	va_start(arguments, format);
	const int length = snprintf(path, sizeof(path), "/proc/%d/", pid);
	vsnprintf(path + length, sizeof(path) - (size_t)length, format, arguments);
	va_end(arguments);
	const int file = open(path, O_RDONLY | O_CLOEXEC);
	if (file < 0)
		return NULL;
	ssize_t bytes;
	for (text.used = 0; (bytes = read(file, piece, sizeof(piece))) > 0;)
		append(&text, piece, (size_t)bytes);
	close(file);
	append(&text, NULL, 1);
	return bytes == 0 ? text.data : NULL;
}

/* --- tasks --- */

static struct task_words *words_of(pid_t pid, size_t *rows)
{
	struct task_words *words = list(&of_tasks, pid, rows);
	if (words != NULL && *rows > 0 && words->tid == (uint64_t)pid && words->threads == *rows)
		return words;
	free(words);
	has_failed = 1;
	*rows = 0;
	return NULL;
}

static void forget_container(void)
{
	EACH_PROCESS(process) {
		EACH_FILE(file, process)
			free(file->watches.data);
		free(process->files);
		free(process->file_words);
		free(process->named.data);
		free(process->named_inside.data);
	}
	free(crowd.processes);
	free(crowd.tasks);
}

static struct task_words **listed;

static void list_threads(size_t at)
{
	listed[at] = words_of(crowd.processes[at].pid, &crowd.processes[at].task_count);
}

int list_tasks(const pid_t *pids, size_t count)
{
	forget_container();
	has_failed = 0;
	crowd.processes = calloc(crowd.process_count = count, sizeof(struct process));
	listed = calloc(count, sizeof(*listed));
	for (size_t at = 0; at < count; at += 1)
		crowd.processes[at].pid = pids[at];
	for_each(count, list_threads);
	/* A process that has ended is left out. */
	crowd.task_count = crowd.process_count = 0;
	for (size_t at = 0; at < count; at += 1)
		if (listed[at] != NULL) {
			listed[crowd.process_count] = listed[at];
			crowd.processes[crowd.process_count++] = crowd.processes[at];
			crowd.task_count += crowd.processes[at].task_count;
		}
	struct task *next = crowd.tasks = calloc(crowd.task_count + 1, sizeof(struct task));
	EACH_PROCESS(process) {
		const struct task_words *words = listed[process - crowd.processes];
		process->tasks = next;
		for (size_t at = 0; at < process->task_count; at += 1)
			*next++ = (struct task){ { process->pid, (pid_t)words[at].tid, .blocked = 0 }, process, words[at], .is_usable = 1 };
		free((void *)words);
	}
	free(listed);
	return !has_failed;
}

int list_mappings(struct process *process)
{
	process->mappings = list(&of_mappings, process->pid, &process->mapping_count);
	return process->mappings != NULL && process->mapping_count == process->tasks->words.mappings;
}

int list_settings(struct process *process)
{
	size_t rows;
	process->settings = list(&of_settings, process->pid, &rows);
	return process->settings != NULL && rows == process->task_count;
}

/* --- files --- */

void list_traits(struct process *process)
{
	size_t rows = 0;
	const struct trait_words *words = list(&of_traits, process->pid, &rows);
	for (size_t at = 0; words != NULL && at < rows && at < process->file_count; at += 1)
		if (words[at].descriptor == process->files[at].words->descriptor)
			process->files[at].traits = &words[at];
}

static void note(struct bytes *ids, long id)
{
	append(ids, &(pid_t){ (pid_t)id }, sizeof(pid_t));
}

/* Bounds the work: a container can duplicate an epoll descriptor for free, and each duplicate adds a whole watch list here. */
#define MAX_WATCHES (1 << 21)
static size_t watch_count;

static void read_watches(struct file *file)
{
	if (__atomic_load_n(&watch_count, __ATOMIC_RELAXED) > MAX_WATCHES)
		return;
	char *text = read_proc(file->process->pid, "fdinfo/%d", file->descriptor);
	has_failed |= text == NULL;
	/* Not sscanf, which would run strlen over the rest of the text for each of thousands of lines. */
	while (text != NULL && (text = strstr(text, "\ntfd:")) != NULL) {
		uint64_t fields[6] = { 0 };
		for (int at = 0; at < 6 && text != NULL; at += 1)
			if ((text = strchr(text, ':')) != NULL)
				fields[at] = strtoull(text + 1, &text, at == 0 || at == 3 ? 10 : 16);
		has_failed |= text == NULL;
		const struct watch watch = { (int)fields[0], (uint32_t)fields[1], (uint32_t)fields[5], fields[2], fields[4] };
		append(&file->watches, &watch, sizeof(watch));
	}
	__atomic_fetch_add(&watch_count, COUNT(file->watches, struct watch), __ATOMIC_RELAXED);
}

static uint64_t field_of(const struct file *file, const char *name, int base)
{
	const char *text = read_proc(file->process->pid, "fdinfo/%d", file->descriptor);
	const char *found = text == NULL ? NULL : strstr(text, name);
	has_failed |= found == NULL;
	return found == NULL ? 0 : strtoull(found + strlen(name), NULL, base);
}

static void look_behind_link(struct file *file)
{
	struct process *process = file->process;
	char link[48], target[256] = "";
	snprintf(link, sizeof(link), "/proc/%d/fd/%d", process->pid, file->descriptor);
	has_failed |= readlink(link, target, sizeof(target) - 1) < 0;
	if (file->words->file_system == PROC_SUPER_MAGIC) {
		for (const char *part = target; (part = strchr(part, '/')) != NULL;)
			note(&process->named_inside, atol(++part));
	} else if (strstr(target, "pidfd") != NULL) {
		note(&process->named, (long)field_of(file, "\nPid:", 10));
	} else if (strcmp(target, "anon_inode:[eventpoll]") == 0) {
		file->kind = EPOLL;
		read_watches(file);
	} else if (strcmp(target, "anon_inode:[signalfd]") == 0) {
		file->kind = SIGNALFD;
		file->signals = field_of(file, "\nsigmask:", 16);
	}
}

static void look_at_file(struct file *file)
{
	const struct file_words *words = file->words;
	struct process *process = file->process;
	if (words->file_system == SOCKFS_MAGIC)
		file->kind = SOCKET;
	else if (S_ISREG(words->type) && is_ordinary(words->file_system))
		file->kind = REGULAR_FILE;
	else if (words->file_system == PROC_SUPER_MAGIC || words->file_system == ANON_INODE_FS_MAGIC || words->file_system == PIDFS_MAGIC)
		look_behind_link(file);
	if (words->owner != 0)
		note(&process->named, (long)words->owner);
	const char *about = words->locks == 0 ? "" : read_proc(process->pid, "fdinfo/%d", file->descriptor);
	const int has_lock = about == NULL || strstr(about, "\nlock:") != NULL;
	process->has_locks |= has_lock;
	file->is_own =
	    words->references == one_reference && !has_lock && words->owner == 0 && words->owner_signal == 0 && (words->flags & O_PATH) == 0;
}

static void list_files(struct process *process)
{
	char path[32];
	struct stat folder;
	snprintf(path, sizeof(path), "/proc/%d/fd", process->pid);
	process->file_words = list(&of_files, process->pid, &process->file_count);
	/* From Linux 6.2 on, the folder's size is the number of descriptors. */
	if (process->file_words == NULL || stat(path, &folder) != 0 || (folder.st_size != 0 && (size_t)folder.st_size != process->file_count))
		has_failed = 1;
	if (process->file_words == NULL)
		process->file_count = 0;
	process->files = calloc(process->file_count + 1, sizeof(struct file));
	EACH_FILE(file, process) {
		file->words = &process->file_words[file - process->files];
		file->process = process;
		file->descriptor = (int)file->words->descriptor;
		look_at_file(file);
	}
}

/* CRIU restores timers before the crowd exists, and a timer can signal one thread or measure its CPU time. */
static void look_at_timers(struct process *process)
{
	const char *text = read_proc(process->pid, "timers");
	process->has_timers = text == NULL || *text != 0;
	if (text == NULL || strstr(text, "ClockID: -") != NULL)
		EACH_TASK(task, process)
			note(&process->named, task->tracee.tid);
	/* These ids are in the pid namespace of the reader's /proc. */
	while (text != NULL && (text = strstr(text, "/tid.")) != NULL)
		note(&process->named, atol(text += strlen("/tid.")));
}

static void survey_process(size_t at)
{
	struct process *process = &crowd.processes[at];
	size_t rows;
	struct task_words *words = words_of(process->pid, &rows);
	has_failed |= rows != process->task_count;
	for (size_t row = 0; row < rows && row < process->task_count; row += 1) {
		has_failed |= words[row].tid != process->tasks[row].words.tid;
		process->tasks[row].words = words[row];
	}
	free(words);
	process->session = getsid(process->pid);
	process->group = getpgid(process->pid);
	list_files(process);
	look_at_timers(process);
}

static struct bytes named, named_inside;

/* Returns 0 if something could not be found out, which is usual while the container runs. */
int survey(void)
{
	has_failed = 0;
	watch_count = 0;
	for_each(crowd.process_count, survey_process);
	has_failed |= watch_count > MAX_WATCHES;
	named.used = named_inside.used = 0;
	EACH_PROCESS(process) {
		append(&named, process->named.data, process->named.used);
		append(&named_inside, process->named_inside.data, process->named_inside.used);
	}
	return !has_failed;
}

/* A struct pid lists the tasks in its process group and in its session, zombies too. pid_links are 16 bytes apart. */
static int leads_others(const struct task_words *words)
{
	return (words->group_link != 0 && (words->group_link != words->own_link + 32 || words->next_in_group != 0)) ||
	       (words->session_link != 0 && (words->session_link != words->own_link + 48 || words->next_in_session != 0));
}

/* Tells whether CRIU would need this task to restore something else. Its settings must be known. */
int is_named(const struct task *task)
{
	EACH(const pid_t, id, named)
		if (*id == task->tracee.tid)
			return 1;
	EACH(const pid_t, id, named_inside)
		if (*id == task->settings.id)
			return 1;
	return leads_others(&task->words);
}
