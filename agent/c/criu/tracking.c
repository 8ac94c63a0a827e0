/*
 * Lets CRIU leave the private memory of processes to the agent, which tracks and sends it itself.
 *
 * CRIU leaves out a page if it has a parent dump and the page is not soft-dirty. Here it finds that its kernel
 * has soft-dirty bits, and that none is set in an address space for which the agent has told it of a parent.
 * With PAGEMAP_SCAN it sees only the first page of each mapping there. The agent has looked at the rest
 * itself, and listing thousands of parts to it took longer than everything else in a dump.
 *
 * Where the agent answers that it has sent a segment of shared memory, CRIU finds no data in that segment but a
 * last page that is incomplete.
 *
 * The library also keeps CRIU from asking for the connections that the kernel's firewall tracks in the
 * container's network namespace. There are none, because the namespace has no firewall. On a kernel without
 * such tracking, the question would make it look for a module, twice, while the container is frozen.
 *
 * The agent preloads this library for dumps only. What CRIU finds out about its kernel then
 * goes into a separate file, because any other CRIU that believed it would lose memory.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>

#include "intercept.h"
#include "shortcuts/shortcuts.h"

#define CACHE "/run/criu.kdat"
#define OWN_CACHE "/run/criu-godwit.kdat"
#define SOFT_DIRTY (1ULL << 55)

/* Copied from linux/fs.h, because on some systems that build this the header is older than the call. */
#define SCAN_PAGEMAP _IOWR('f', 16, struct scan)
#define PAGE_IS_PRESENT (1 << 3)
#define PAGE_IS_SOFT_DIRTY (1 << 7)
#define PAGE_IS_GUARD (1 << 8)
struct scan {
	uint64_t size, flags, start, end, walk_end, vec, vec_len, max_pages;
	uint64_t category_inverted, category_mask, category_anyof_mask, return_mask;
};
struct region {
	uint64_t start, end, categories;
};

static const char *own_cache(const char *path, char *room, size_t size)
{
	if (strncmp(path, CACHE, sizeof(CACHE) - 1) != 0)
		return path;
	snprintf(room, size, OWN_CACHE "%s", path + sizeof(CACHE) - 1);
	return room;
}

int open64(const char *path, int flags, ...)
{
	char room[64];
	va_list arguments;
	va_start(arguments, flags);
	int mode = va_arg(arguments, int);
	va_end(arguments);
	return NEXT(open64)(own_cache(path, room, sizeof(room)), flags, mode);
}

int rename(const char *from, const char *to)
{
	char from_room[64], to_room[64];
	return NEXT(rename)(own_cache(from, from_room, sizeof(from_room)), own_cache(to, to_room, sizeof(to_room)));
}

int unlink(const char *path)
{
	char room[64];
	return NEXT(unlink)(own_cache(path, room, sizeof(room)));
}

static int is_file_of_proc(int descriptor, const char *name)
{
	char link[32], target[64];
	snprintf(link, sizeof(link), "/proc/self/fd/%d", descriptor);
	ssize_t length = readlink(link, target, sizeof(target));
	ssize_t wanted = (ssize_t)strlen(name);
	return length > wanted && length < (ssize_t)sizeof(target) && strncmp(target, "/proc/", 6) == 0 &&
	       memcmp(target + length - wanted, name, wanted) == 0;
}

/*
 * CRIU's check (kerndat_get_dirty_track) is the only code that reads a single entry of a pagemap with
 * read(2).
 */
ssize_t read(int descriptor, void *buffer, size_t bytes)
{
	ssize_t result = NEXT(read)(descriptor, buffer, bytes);
	if (bytes == sizeof(uint64_t) && result == (ssize_t)bytes && is_file_of_proc(descriptor, "/pagemap"))
		*(uint64_t *)buffer |= SOFT_DIRTY;
	return result;
}

/* Whether the agent has said that there is a parent for the address space that is being dumped. */
static int has_parent;
/* Whether the agent has said instead that it has sent the shared segment. CRIU itself does not know that answer. */
static int is_sent;
#define SENT 2

/*
 * For a process the answer is always yes, because the agent reads all their memory itself, so CRIU need not wait for a
 * busy agent. The outstanding answers are counted in `owed`, and are checked before any other answer is read.
 */
static int page_socket = -1, has_asked_about_process;
/* The count is in shared memory, because a child of CRIU asks about System V segments. */
static int *owed;
#define MAX_OWED 64
#define OPEN 4
#define OF_PROCESS 1

/* Runs of pages that are in the parent have no content. They are sent together when CRIU is done with the process. */
#define ADD_FROM_PARENT (6 | 1 << 16)
static char runs[16 << 10];
static size_t run_bytes;

static int send_runs(void)
{
	const size_t bytes = run_bytes;
	run_bytes = 0;
	return bytes == 0 || NEXT(send)(page_socket, runs, bytes, 0) == (ssize_t)bytes;
}

/* The command is the first field of the request, and the address space its last. */
ssize_t send(int descriptor, const void *buffer, size_t bytes, int flags)
{
	const uint32_t command = descriptor == page_socket && (bytes == 24 || bytes == 32) ? *(const uint32_t *)buffer : 0;
	const int can_wait = command == ADD_FROM_PARENT && is_on(ANSWERS);
	has_asked_about_process = command == OPEN && ((const char *)buffer)[bytes - 8] == OF_PROCESS;
	if (descriptor == page_socket && (!can_wait || run_bytes + bytes > sizeof(runs)) && !send_runs())
		return -1;
	if (!can_wait)
		return NEXT(send)(descriptor, buffer, bytes, flags);
	memcpy(runs + run_bytes, buffer, bytes);
	run_bytes += bytes;
	return (ssize_t)bytes;
}

/*
 * CRIU finishes a process's memory by clearing its soft-dirty bits. Skip that: the agent may still be reading them, and
 * it lengthens the freeze.
 */
ssize_t write(int descriptor, const void *buffer, size_t bytes)
{
	if (bytes == 2 && memcmp(buffer, "4", 2) == 0 && is_file_of_proc(descriptor, "/clear_refs"))
		return send_runs() ? (ssize_t)bytes : -1;
	return NEXT(write)(descriptor, buffer, bytes);
}

/* Only one answer of a page server is one byte long: whether there is a parent. */
ssize_t recv(int descriptor, void *buffer, size_t bytes, int flags)
{
	int is_known = descriptor == page_socket && bytes == 1 && has_asked_about_process && is_on(ANSWERS);
	for (char answer; descriptor == page_socket && *owed > (is_known ? MAX_OWED : 0); *owed -= 1)
		if (NEXT(recv)(descriptor, &answer, 1, 0) != 1 || answer != 1)
			return -1;
	if (is_known) {
		*owed += 1;
		is_sent = 0;
		return has_parent = *(char *)buffer = 1;
	}
	ssize_t result = NEXT(recv)(descriptor, buffer, bytes, flags);
	if (bytes == 1 && result == 1) {
		if (owed == NULL)
			owed = mmap(NULL, sizeof(*owed), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
		page_socket = owed == MAP_FAILED ? -1 : descriptor;
		is_sent = *(char *)buffer == SENT;
		if (is_sent)
			*(char *)buffer = 0;
		has_parent = *(char *)buffer != 0;
	}
	return result;
}

/* CRIU looks for a segment's first page right after that answer. */
off64_t lseek64(int descriptor, off64_t offset, int whence)
{
	if (is_sent && whence == SEEK_DATA) {
		is_sent = 0;
		offset = NEXT(lseek64)(descriptor, 0, SEEK_END) & ~4095L;
	}
	return NEXT(lseek64)(descriptor, offset, whence);
}

/* CRIU's search for guard pages walks through all page tables, also those of gigabytes of shared memory. */
static int lacks_guards(int pagemap)
{
	pid_t (*unguarded)(void) = dlsym(RTLD_DEFAULT, "process_without_guards");
	char name[32];
	snprintf(name, sizeof(name), "/%d/pagemap", unguarded == NULL ? 0 : unguarded());
	return is_file_of_proc(pagemap, name);
}

/*
 * Returns how many pages the scan finds. The agent needs to hear only which mappings are dumped, and not which of their pages
 * exist. So CRIU finds the first page of each mapping that was ever written to, and nothing in the others.
 */
static int find_one_page(int pagemap, struct scan *scan)
{
	static __typeof__(use_of_mapping) *use_of;
	if (use_of == NULL)
		use_of = dlsym(RTLD_DEFAULT, "use_of_mapping");
	const enum use use = use_of == NULL ? UNKNOWN : use_of(scan->start, scan->end);
	/* The kernel would allocate a buffer as large as CRIU's result vector. */
	scan->max_pages = scan->vec_len = 1;
	if (use == UNKNOWN)
		return NEXT(ioctl)(pagemap, SCAN_PAGEMAP, scan);
	*(struct region *)(uintptr_t)scan->vec = (struct region){ scan->start, scan->start + 4096, PAGE_IS_PRESENT };
	return use == WRITTEN;
}

int ioctl(int descriptor, unsigned long request, ...)
{
	va_list arguments;
	va_start(arguments, request);
	void *argument = va_arg(arguments, void *);
	va_end(arguments);
	struct scan *scan = argument;
	if (request == SCAN_PAGEMAP && scan->category_mask == PAGE_IS_GUARD && lacks_guards(descriptor)) {
		scan->walk_end = scan->end;
		return 0;
	}
	if (request != SCAN_PAGEMAP || !has_parent || scan->category_mask == PAGE_IS_GUARD)
		return NEXT(ioctl)(descriptor, request, argument);
	/* A guard page looks like a swapped-out page. CRIU would skip it, and with it the whole mapping. */
	scan->category_inverted |= scan->return_mask & PAGE_IS_GUARD;
	scan->category_mask |= scan->return_mask & PAGE_IS_GUARD;
	scan->return_mask &= ~PAGE_IS_SOFT_DIRTY;
	if (!is_on(SCAN))
		return NEXT(ioctl)(descriptor, request, argument);
	const int result = find_one_page(descriptor, scan);
	if (result >= 0)
		scan->walk_end = scan->end;
	return result;
}

/* Without PAGEMAP_SCAN, CRIU reads the entries of a pagemap with this call. */
ssize_t pread64(int descriptor, void *buffer, size_t bytes, off64_t offset)
{
	ssize_t result = NEXT(pread64)(descriptor, buffer, bytes, offset);
	if (!has_parent || result <= 0 || !is_file_of_proc(descriptor, "/pagemap"))
		return result;
	if (is_on(SCAN) && (size_t)result > sizeof(uint64_t))
		does_not_apply(SCAN, "this kernel cannot search a pagemap");
	for (size_t i = 0; i < (size_t)result / sizeof(uint64_t); i += 1)
		((uint64_t *)buffer)[i] &= ~SOFT_DIRTY;
	return result;
}

/* The socket whose conntrack request was dropped. Its next recvmsg() reports no connections. */
static int unasked = -1;

static int asks_for_tracked_connections(const struct msghdr *message)
{
	const struct sockaddr_nl *address = message->msg_name;
	if (address == NULL || message->msg_namelen != sizeof(*address) || address->nl_family != AF_NETLINK ||
	    message->msg_iovlen != 1 || message->msg_iov->iov_len < sizeof(struct nlmsghdr))
		return 0;
	const struct nlmsghdr *header = message->msg_iov->iov_base;
	int subsystem = header->nlmsg_type >> 8;
	return (header->nlmsg_flags & NLM_F_DUMP) == NLM_F_DUMP &&
	       (subsystem == NFNL_SUBSYS_CTNETLINK || subsystem == NFNL_SUBSYS_CTNETLINK_EXP);
}

ssize_t sendmsg(int descriptor, const struct msghdr *message, int flags)
{
	int protocol;
	socklen_t size = sizeof(protocol);
	if (asks_for_tracked_connections(message) && is_on(CONNTRACK) &&
	    getsockopt(descriptor, SOL_SOCKET, SO_PROTOCOL, &protocol, &size) == 0 && protocol == NETLINK_NETFILTER) {
		unasked = descriptor;
		return (ssize_t)message->msg_iov->iov_len;
	}
	return NEXT(sendmsg)(descriptor, message, flags);
}

ssize_t recvmsg(int descriptor, struct msghdr *message, int flags)
{
	if (descriptor == unasked) {
		unasked = -1;
		return 0;
	}
	return NEXT(recvmsg)(descriptor, message, flags);
}
