/*
 * Every function that the library replaces in CRIU. Each only dispatches the call to the code that handles it.
 * agent/criu/changes.ts says which change needs which function, and docs/criu.md is a guide to this folder.
 */
#define _GNU_SOURCE
#include <linux/sched.h>
#include <stdarg.h>
#include <sys/ioctl.h>
#include <sys/shm.h>
#include <sys/wait.h>

#include "crowd/library.h"
#include "corrections/corrections.h"
#include "moments.h"
#include "proc-folder.h"
#include "rpc.h"
#include "shortcuts/shortcuts.h"

#define REPLACED __attribute__((visibility("default")))

/* Declares the variable arguments as an array. The caller's registers and stack hold six words in any case (System V ABI). */
#define WORDS_AFTER(last, words, count) \
	long words[count]; \
	va_list arguments; \
	va_start(arguments, last); \
	for (int at = 0; at < count; at += 1) \
		words[at] = va_arg(arguments, long); \
	va_end(arguments)

/* --- opening files --- */

static int open_smaps(int folder, int flags)
{
	const int lines = open_short_smaps(folder);
	if (lines >= 0 && has_plain_mappings())
		return lines;
	return examine_mappings(folder, lines >= 0 ? lines : NEXT(openat64)(folder, "smaps", flags));
}

static int open_in_dump(int folder, const char *path, int flags, int mode)
{
	pass_namespace_check(path);
	if (strcmp(path, "smaps") == 0)
		return open_smaps(folder, flags);
	if (strcmp(path, "timers") == 0 && process_of(folder) != 0)
		return without_main_thread(folder, NEXT(openat64)(folder, path, flags));
	if (strcmp(path, "map_files") == 0)
		return note_map_files(NEXT(openat64)(folder, path, flags, mode));
	if (has_no_file(folder, path)) {
		errno = ENOENT;
		return -1;
	}
	return NEXT(openat64)(folder, without_cgroups(path), flags, mode);
}

static void note_dump_file(int folder, const char *name)
{
	if (strcmp(name, "inventory.img") == 0)
		begin_restore();
	else if (strncmp(name, "ipcns-var-", 10) == 0)
		join_ipc();
	else if (strncmp(name, "mm-", 3) == 0)
		note_layout_file(folder, atoi(name + 3));
	else if (strncmp(name, "pagemap-", 8) == 0 && atoi(name + 8) == getpid())
		begin_comparisons();
}

static int open_in_restore(int folder, const char *path, int flags, int mode)
{
	if (is_dump_folder(folder))
		note_dump_file(folder, path);
	if (strstr(path, "ptmx") != NULL) {
		note_terminal();
		return open_master(folder, path, flags, mode);
	}
	int opened, tries = 0;
	do
		opened = NEXT(openat64)(folder, without_id_maps(path), is_on(SIGNALLING_FILES) ? flags & ~O_ASYNC : flags, mode);
	while (opened < 0 && wait_for_access(folder, path, &tries));
	if (opened < 0)
		return opened;
	/* The kernel notes this flag in open(2), but acts on it only when it is set later. */
	if (flags & O_ASYNC && is_on(SIGNALLING_FILES))
		fcntl(opened, F_SETFL, flags);
	return as_nameless(folder, path, flags, with_pressure_trigger(path, flags, opened));
}

REPLACED int openat64(int folder, const char *path, int flags, ...)
{
	WORDS_AFTER(flags, mode, 1);
	const int archived = open_archived(folder, path, flags, (int)*mode);
	if (archived != NOT_ARCHIVED)
		return archived;
	if (ENTRY(dump) != NULL)
		return without_crowd(folder, path, open_in_dump(folder, path, flags, (int)*mode));
	if (ENTRY(restore) != NULL)
		return open_in_restore(folder, path, flags, (int)*mode);
	return NEXT(openat64)(folder, path, flags, (int)*mode);
}

REPLACED int open64(const char *path, int flags, ...)
{
	WORDS_AFTER(flags, mode, 1);
	return NEXT(open64)(OWN_CACHE(path), flags, (int)*mode);
}

REPLACED int rename(const char *from, const char *to)
{
	return NEXT(rename)(OWN_CACHE(from), OWN_CACHE(to));
}

REPLACED int unlink(const char *path)
{
	return NEXT(unlink)(OWN_CACHE(path));
}

REPLACED int close(int descriptor)
{
	end_part(descriptor);
	return NEXT(close)(descriptor);
}

/* --- looking at files --- */

REPLACED int fstat64(int descriptor, struct stat64 *found)
{
	const int result = NEXT(fstat64)(descriptor, found);
	if (result == 0)
		stat_own_terminal(descriptor, found);
	return result;
}

REPLACED int fstatat64(int folder, const char *name, struct stat64 *found, int flags)
{
	return stat_mapped_file(folder, name, found, flags);
}

REPLACED ssize_t readlink(const char *path, char *link, size_t room)
{
	int descriptor;
	const ssize_t length = NEXT(readlink)(path, link, room);
	if (length <= 0 || ENTRY(dump) == NULL || sscanf(path, "/proc/self/fd/%d", &descriptor) != 1)
		return length;
	return other_name(descriptor, link, name_own_terminal(descriptor, link, length, room), room);
}

REPLACED ssize_t readlinkat(int folder, const char *path, char *link, size_t room)
{
	for (int tries = 0;;) {
		const ssize_t length = NEXT(readlinkat)(folder, path, link, room);
		if (length >= 0 || !wait_for_access(folder, path, &tries))
			return length;
	}
}

REPLACED struct dirent64 *readdir64(DIR *folder)
{
	return next_without_crowd(folder);
}

/* --- reading and writing --- */

REPLACED ssize_t read(int descriptor, void *buffer, size_t bytes)
{
	if (reads_terminal(descriptor, bytes))
		return read_terminal(descriptor, buffer, bytes);
	const ssize_t length = NEXT(read)(descriptor, buffer, bytes);
	if (length == (ssize_t)bytes)
		feign_soft_dirty_bits(descriptor, buffer, bytes);
	return length;
}

REPLACED ssize_t pread64(int descriptor, void *buffer, size_t bytes, off64_t offset)
{
	const ssize_t length = NEXT(pread64)(descriptor, buffer, bytes, offset);
	if (length > 0) {
		clear_soft_dirty_bits(descriptor, buffer, (size_t)length);
		expect_comparison(buffer, (size_t)length);
	}
	return length;
}

REPLACED ssize_t write(int descriptor, const void *data, size_t bytes)
{
	const char *moment = announced_moment(descriptor, data, bytes);
	if (moment != NULL)
		before_moment(moment, descriptor);
	else if (writes_terminal(descriptor))
		return write_terminal(descriptor, data, bytes);
	else if (ends_tracked_process(descriptor, data, bytes))
		return send_held_runs() ? (ssize_t)bytes : -1;
	return NEXT(write)(descriptor, data, bytes);
}

REPLACED off64_t lseek64(int descriptor, off64_t offset, int whence)
{
	return NEXT(lseek64)(descriptor, whence == SEEK_DATA ? after_sent_data(descriptor, offset) : offset, whence);
}

REPLACED int ioctl(int descriptor, unsigned long request, ...)
{
	WORDS_AFTER(request, argument, 1);
	if (request != SCAN_PAGEMAP)
		return NEXT(ioctl)(descriptor, request, *argument);
	return scan_briefly(descriptor, (void *)*argument, hide_written_pages((void *)*argument));
}

/* --- sockets --- */

REPLACED int socket(int domain, int type, int protocol)
{
	/* Each restored process opens one of these to receive descriptors, when it has its memory and before it forks. */
	if (domain == AF_UNIX && type == (SOCK_DGRAM | SOCK_CLOEXEC)) {
		end_comparisons();
		take_personality();
	}
	return open_socket(domain, type, protocol);
}

REPLACED int socketpair(int domain, int type, int protocol, int ends[2])
{
	return open_socket_pair(domain, type, protocol, ends);
}

REPLACED int listen(int descriptor, int backlog)
{
	return call_as_its_user(SYS_listen, descriptor, backlog, 0);
}

REPLACED int connect(int descriptor, __CONST_SOCKADDR_ARG address, socklen_t length)
{
	return call_as_its_user(SYS_connect, descriptor, (long)address.__sockaddr__, length);
}

REPLACED ssize_t send(int descriptor, const void *data, size_t bytes, int flags)
{
	return send_or_hold(descriptor, data, bytes, flags);
}

REPLACED ssize_t recv(int descriptor, void *buffer, size_t bytes, int flags)
{
	const ssize_t length = receive_or_foresee(descriptor, buffer, bytes, flags);
	/* Only one answer of a page server is one byte long: whether there is a parent. */
	if (bytes == 1 && length == 1)
		note_parent(buffer);
	return length;
}

REPLACED ssize_t sendmsg(int descriptor, const struct msghdr *message, int flags)
{
	return drops_question(descriptor, message) ? (ssize_t)message->msg_iov->iov_len : NEXT(sendmsg)(descriptor, message, flags);
}

REPLACED ssize_t recvmsg(int descriptor, struct msghdr *message, int flags)
{
	return was_question_dropped(descriptor) ? 0 : peek_past_empty(descriptor, message, flags);
}

/* --- memory --- */

REPLACED void *mmap64(void *address, size_t bytes, int access, int flags, int descriptor, off64_t offset)
{
	void *mapped = NEXT(mmap64)(address, bytes, access, flags, descriptor, offset);
	/*
	 * CRIU maps private memory writable while it fills it in. The kernel refuses that for more than the machine has, even if
	 * the program itself had only reserved the addresses, as MariaDB does with 8 TiB.
	 */
	if (mapped == MAP_FAILED && errno == ENOMEM && (flags & MAP_PRIVATE) && (flags & MAP_ANONYMOUS) && is_on(RESERVATIONS))
		mapped = NEXT(mmap64)(address, bytes, access, flags | MAP_NORESERVE, descriptor, offset);
	return mapped;
}

REPLACED int memcmp(const void *one, const void *other, size_t bytes)
{
	const int order = NEXT(memcmp)(one, other, bytes);
	return bytes == PAGE ? compare_inherited(one, other, order) : order;
}

REPLACED int memfd_create(const char *name, unsigned int flags)
{
	return filled_memfd(name, flags);
}

REPLACED int shmget(key_t key, size_t bytes, int flags)
{
	return filled_system_v(key, bytes, flags);
}

REPLACED void *protobuf_c_message_unpack(const void *kind, void *allocator, size_t bytes, const uint8_t *data)
{
	struct layout layout;
	void *message = NEXT(protobuf_c_message_unpack)(kind, allocator, bytes, data);
	if (find_layout(kind, message, &layout)) {
		forget_accounting(&layout);
		examine_layout(&layout);
	}
	return message;
}

/* --- tasks --- */

static long trace_in_dump(enum __ptrace_request request, pid_t tid, uintptr_t address, void *data)
{
	/* This makes CRIU believe that it traces the task already, so it leaves it alone. */
	if (request == PTRACE_INTERRUPT && is_hidden_task(tid))
		return 0;
	if (request == PTRACE_SYSCALL)
		skip_signal_return(tid);
	/* A failed dump never announces "post-dump", so the changes to the tasks are undone at the detach too. */
	if (request == PTRACE_DETACH)
		put_tasks_back();
	return trace_in_private_code(request, tid, address, data);
}

static long trace_in_restore(enum __ptrace_request request, pid_t tid, uintptr_t address, void *data)
{
	const long result = NEXT(ptrace)(request, tid, address, through_gate(request, data));
	/*
	 * CRIU lets go of one thread after the other, and the first may end its process before the others are released. CRIU would
	 * then kill the whole container and wait for ever.
	 */
	return request == PTRACE_DETACH && result != 0 && errno == ESRCH && is_on(EARLY_ENDS) ? 0 : result;
}

REPLACED long ptrace(enum __ptrace_request request, ...)
{
	WORDS_AFTER(request, given, 3);
	const pid_t tid = (pid_t)given[0];
	if (request == PTRACE_CONT || request == PTRACE_SYSCALL)
		note_resumed(tid);
	const long result = (ENTRY(dump) != NULL ? trace_in_dump : trace_in_restore)(request, tid, given[1], (void *)given[2]);
	if (request == PTRACE_SEIZE && result == 0)
		append(&run.traced, &tid, sizeof(tid));
	return result;
}

REPLACED pid_t wait4(pid_t pid, int *status, int options, struct rusage *usage)
{
	return wait_for_likeliest(pid, status, options, usage);
}

REPLACED pid_t setsid(void)
{
	return take_terminal(NEXT(setsid)());
}

REPLACED void exit(int code)
{
	NEXT(exit)(whole_exit_code(code));
	__builtin_unreachable();
}

REPLACED long syscall(long number, ...)
{
	WORDS_AFTER(number, given, 6);
	if (number == SYS_kcmp && is_known_equal(given))
		return 0;
	if (number == SYS_clone3 && given[0] != 0 && is_first_process((void *)given[0]))
		return fork_into_namespaces((void *)given[0], (size_t)given[1]);
	if (number == SYS_userfaultfd && is_in_user_namespace())
		return userfaultfd_by_device(given[0]);
	if (number == SYS_open_tree && is_in_user_namespace())
		return open_tree_without_links(given[0], given[1], given[2]);
	const long result = NEXT(syscall)(number, given[0], given[1], given[2], given[3], given[4], given[5]);
	if (number == SYS_prlimit64 && result < 0 && errno == EPERM && given[2] == 0 && given[3] != 0 && is_on(LIMITS))
		return read_limit((pid_t)given[0], (int)given[1], (void *)given[3]);
	return result;
}
