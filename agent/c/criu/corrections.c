/*
 * Lets CRIU dump and restore what it otherwise refuses or loses. The agent preloads this library into each
 * CRIU that it starts.
 *
 * Shared executable mappings. CRIU executes system calls in the processes that it dumps. For that it puts an
 * instruction into their first executable mapping. The kernel does not allow this when the mapping is shared
 * and read-only, as with PHP's opcache. The instruction then goes into the first private mapping instead.
 *
 * Reserved addresses. CRIU maps private memory writable while it fills it in. The kernel refuses that for a
 * range that is larger than the machine's memory, even if the program itself had only reserved it (MariaDB
 * reserves 8 TiB). The mapping is then requested again without a reservation of memory.
 *
 * /dev/tty. CRIU refuses a descriptor that was opened by this name, unless only the leader of a session has
 * it. Here the descriptor looks like the terminal's own device (/dev/pts/N), and is restored as that.
 *
 * Removed names. A file on shared storage whose name was removed is dumped under another name that it still has. The
 * file "godwit-names" in the folder of the dump has two strings for each: "INODE LINK", and that name.
 *
 * Controlling terminals. Processes inherit them when they are forked, and a process that does not lead its
 * session can get one in no other way. CRIU forks all processes before it opens a terminal, so only leaders
 * would get theirs back. Here a leader takes its terminal as soon as it has begun its session, before it
 * forks. The terminal's master, which another process opens later, is kept for that process in CRIU's own
 * store of descriptors. The file named by GODWIT_PLAN says which session has which terminal, in lines
 * "terminal SESSION N". The masters in the dump's list of files then have names that end in "/ptmx:N".
 *
 * Personalities (personality(2)). CRIU does not restore them. Each process sets its own again, according to
 * lines "personality PID VALUE".
 *
 * Threads that end at once. A restore releases one thread after the other, and the first may end its process before the
 * others are released. CRIU would then kill the whole container and wait for ever. Here such a thread counts as released.
 *
 * Exit codes. CRIU keeps only the lower seven bits of the exit code of a process that has ended and was not
 * waited for yet. A line "exit PID CODE" makes it end with all eight bits again.
 *
 * Huge pages. Where they are always on, each page that CRIU fills in would bring 2 MiB of zeros with it, also in a
 * mapping that had none: CRIU gives mappings their advice only later. A program with many stacks would outgrow its limit,
 * and the pager could not replace the zeros. So there are no huge pages until CRIU restores each process's own setting.
 * `addEmptyParents` in the agent sees to it that CRIU has filled in all pages by then.
 *
 * Cgroups. CRIU dumps them even when it is told to leave them alone. In a cgroup namespace it takes the threads
 * of one process for members of different cgroups, and then cannot restore them. Here it finds no cgroups at all.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/uio.h>
#include <sys/user.h>
#include <unistd.h>

#include "intercept.h"
#include "shortcuts/shortcuts.h"
#include "unix-sockets.h"

/* --- shared executable mappings --- */

/* CRIU's instruction and its argument lie within this many bytes from the start of a mapping. */
#define CODE_BYTES 32

/* Where CRIU wants to execute an instruction in `pid`, and where it is executed. */
static struct {
	pid_t pid;
	uintptr_t start, end;
	uintptr_t instead; /* 0: at the place that CRIU chose */
	int is_armed;
} place;

static void find_place(pid_t pid, uintptr_t address)
{
	char path[32], line[4608];
	uintptr_t start, end;
	char access[5];
	int is_shared = 0;
	place.pid = pid;
	place.start = place.end = address;
	place.instead = 0;
	place.is_armed = 0;
	snprintf(path, sizeof(path), "/proc/%d/maps", pid);
	FILE *maps = fopen(path, "re");
	if (maps == NULL)
		return;
	while (fgets(line, sizeof(line), maps) != NULL) {
		if (sscanf(line, "%lx-%lx %4s", &start, &end, access) != 3)
			continue;
		if (address >= start && address < end) {
			place.start = start;
			place.end = end;
			if (access[3] != 's')
				break;
			is_shared = 1;
		} else if (is_shared && access[2] == 'x' && access[3] == 'p') {
			place.instead = start;
			break;
		}
	}
	fclose(maps);
}

long ptrace(enum __ptrace_request request, ...)
{
	va_list arguments;
	va_start(arguments, request);
	pid_t pid = va_arg(arguments, pid_t);
	uintptr_t address = va_arg(arguments, uintptr_t);
	void *data = va_arg(arguments, void *);
	va_end(arguments);
	if (request == PTRACE_DETACH && getenv("GODWIT_PLAN") != NULL)
		return NEXT(ptrace)(request, pid, address, data) == 0 || errno == ESRCH ? 0 : -1;
	if (request == PTRACE_CONT || request == PTRACE_SYSCALL)
		note_resumed(pid);
	/* CRIU also peeks at a word of every thread. Looking up the mapping for those would take milliseconds each. */
	if ((request == PTRACE_PEEKDATA || request == PTRACE_POKEDATA) && address % 4096 < CODE_BYTES) {
		if (pid != place.pid || address < place.start || address >= place.end)
			find_place(pid, address);
		if (place.instead != 0) {
			place.is_armed = 1;
			address += place.instead - place.start;
		}
	} else if (request == PTRACE_SETREGSET && place.is_armed && pid == place.pid && address == NT_PRSTATUS) {
		struct user_regs_struct *registers = ((struct iovec *)data)->iov_base;
		/* The thread's own registers come next, and must not be changed. */
		place.is_armed = 0;
		if (registers->rip == place.start) {
			struct user_regs_struct moved = *registers;
			struct iovec vector = { &moved, sizeof(moved) };
			moved.rip = place.instead;
			return NEXT(ptrace)(request, pid, address, &vector);
		}
	}
	return NEXT(ptrace)(request, pid, address, data);
}

/* --- reserved addresses --- */

void *mmap64(void *address, size_t length, int access, int flags, int descriptor, off64_t offset)
{
	void *result = NEXT(mmap64)(address, length, access, flags, descriptor, offset);
	if (result == MAP_FAILED && errno == ENOMEM && (flags & MAP_PRIVATE) && (flags & MAP_ANONYMOUS))
		result = NEXT(mmap64)(address, length, access, flags | MAP_NORESERVE, descriptor, offset);
	if (result != MAP_FAILED && address == NULL && access == PROT_NONE)
		note_reserved(result, length);
	return result;
}

void *mmap(void *address, size_t length, int access, int flags, int descriptor, off_t offset)
{
	return mmap64(address, length, access, flags, descriptor, offset);
}

/* --- /dev/tty --- */

#define IS_PTY(device) (major(device) >= 136 && major(device) <= 143)

static int plain_fstat(int descriptor, struct stat64 *found)
{
	return NEXT(fstat64)(descriptor, found);
}

/* Returns the pty number behind a descriptor of /dev/tty, or -1 for any other descriptor. */
static int behind_tty(int descriptor, const struct stat64 *found)
{
	unsigned int device;
	if (!S_ISCHR(found->st_mode) || found->st_rdev != makedev(5, 0) || getenv("GODWIT_ROOT") == NULL ||
	    ioctl(descriptor, TIOCGDEV, &device) != 0 || !IS_PTY(device))
		return -1;
	return (int)((major(device) - 136) * 256 + minor(device));
}

int fstat64(int descriptor, struct stat64 *found)
{
	int result = plain_fstat(descriptor, found);
	int terminal = result == 0 ? behind_tty(descriptor, found) : -1;
	if (terminal >= 0) {
		char path[128];
		struct stat64 own;
		snprintf(path, sizeof(path), "%s/dev/pts/%d", getenv("GODWIT_ROOT"), terminal);
		if (stat64(path, &own) == 0)
			*found = own;
	}
	return result;
}

/* Replaces the link of an open file if the agent has found another name for it. Returns the link's length. */
static ssize_t other_name(int descriptor, char *link, ssize_t length, size_t size)
{
	char wanted[4200], *key = NULL, *name = NULL;
	size_t key_room = 0, name_room = 0;
	struct stat64 found;
	int is_removed = memmem(link, length, " (deleted)", 10) != NULL || memmem(link, length, "/.nfs", 5) != NULL;
	FILE *names = is_removed && plain_fstat(descriptor, &found) == 0 ? fopen("godwit-names", "re") : NULL;
	if (names == NULL)
		return length;
	snprintf(wanted, sizeof(wanted), "%llu %.*s", (unsigned long long)found.st_ino, (int)length, link);
	while (getdelim(&key, &key_room, '\0', names) > 0 && getdelim(&name, &name_room, '\0', names) > 0)
		if (strcmp(key, wanted) == 0 && strlen(name) < size) {
			length = (ssize_t)strlen(name);
			memcpy(link, name, length);
			break;
		}
	free(key);
	free(name);
	fclose(names);
	return length;
}

ssize_t readlink(const char *path, char *target, size_t size)
{
	int descriptor, terminal;
	struct stat64 found;
	if (sscanf(path, "/proc/self/fd/%d", &descriptor) != 1 || getenv("GODWIT_ROOT") == NULL)
		return NEXT(readlink)(path, target, size);
	if (plain_fstat(descriptor, &found) == 0 && (terminal = behind_tty(descriptor, &found)) >= 0) {
		char name[32];
		int length = snprintf(name, sizeof(name), "/dev/pts/%d", terminal);
		if ((size_t)length > size)
			length = (int)size;
		memcpy(target, name, length);
		return length;
	}
	ssize_t length = NEXT(readlink)(path, target, size);
	return length > 0 ? other_name(descriptor, target, length, size) : length;
}

/* --- what restored processes do for themselves --- */

#define MAX_TERMINALS 1024
#define MAX_PERSONALITIES 16384
#define MAX_ENDED 4096

/* Shared by all processes of a restore. */
static struct plan {
	int lock;
	int sessions;
	struct {
		int session, terminal;
	} of[MAX_TERMINALS];
	/* The index of each terminal's master in CRIU's fdstore, plus one; 0 if it is not stored. */
	int kept[MAX_TERMINALS];
	int personalities;
	struct {
		int pid;
		unsigned int personality;
	} has[MAX_PERSONALITIES];
	int ended;
	struct {
		int pid, code;
	} with[MAX_ENDED];
} *plan;

static int (*keep)(int descriptor);
static int (*get)(int number);

/* These are in filled-segments.c. */
void inherit_segment(pid_t agent, int descriptor);
void inherit_ipc(pid_t agent, int descriptor);
void join_ipc(void);

static void read_plan(void)
{
	const char *path = getenv("GODWIT_PLAN");
	FILE *file = path == NULL ? NULL : fopen(path, "re");
	char line[128], what[16];
	unsigned int number, value;
	if (path != NULL && prctl(PR_SET_THP_DISABLE, 1, 0, 0, 0) != 0)
		abort();
	if (file == NULL)
		return;
	keep = dlsym(RTLD_DEFAULT, "fdstore_add");
	get = dlsym(RTLD_DEFAULT, "fdstore_get");
	plan = mmap(NULL, sizeof(*plan), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (plan == MAP_FAILED)
		plan = NULL;
	while (plan != NULL && fgets(line, sizeof(line), file) != NULL && sscanf(line, "%15s %u %u", what, &number, &value) == 3) {
		note_users(line);
		if (strcmp(what, "segment") == 0)
			inherit_segment((pid_t)number, (int)value);
		if (strcmp(what, "ipc") == 0)
			inherit_ipc((pid_t)number, (int)value);
		if (strcmp(what, "terminal") == 0 && keep != NULL && get != NULL && value < MAX_TERMINALS &&
		    plan->sessions < MAX_TERMINALS) {
			plan->of[plan->sessions].session = (int)number;
			plan->of[plan->sessions].terminal = (int)value;
			plan->sessions += 1;
		} else if (strcmp(what, "personality") == 0 && plan->personalities < MAX_PERSONALITIES) {
			plan->has[plan->personalities].pid = (int)number;
			plan->has[plan->personalities].personality = value;
			plan->personalities += 1;
		} else if (strcmp(what, "exit") == 0 && plan->ended < MAX_ENDED) {
			plan->with[plan->ended].pid = (int)number;
			plan->with[plan->ended].code = (int)value;
			plan->ended += 1;
		}
	}
	fclose(file);
}

/* Children inherit the personality, so a process without one of its own goes back to that of CRIU. */
static void take_personality(void)
{
	static int usual = -1;
	unsigned int wanted;
	if (plan == NULL || plan->personalities == 0)
		return;
	if (usual == -1)
		usual = personality(0xffffffff);
	wanted = (unsigned int)usual;
	for (int i = 0, self = getpid(); i < plan->personalities; i += 1)
		if (plan->has[i].pid == self)
			wanted = plan->has[i].personality;
	personality(wanted);
}

void exit(int code)
{
	for (int i = 0, self = getpid(); plan != NULL && i < plan->ended; i += 1)
		if (plan->with[i].pid == self && (plan->with[i].code & 0x7f) == code)
			code = plan->with[i].code;
	NEXT(exit)(code);
	__builtin_unreachable();
}

/* CRIU's first process opens sockets before it forks, and only that process can see the plan file. */
int socket(int domain, int type, int protocol)
{
	static int has_looked;
	/* This socket belongs to CRIU's store of descriptors. */
	if (!has_looked && domain == AF_UNIX && type == (SOCK_DGRAM | SOCK_NONBLOCK)) {
		has_looked = 1;
		read_plan();
	}
	/* Each restored process opens one of these sockets before it forks, to receive descriptors. */
	if (domain == AF_UNIX && type == (SOCK_DGRAM | SOCK_CLOEXEC))
		take_personality();
	return open_socket(domain, type, protocol);
}

/*
 * Opens the master of this terminal. The kernel assigns the lowest free number, so masters are opened until
 * it is this one. No other process opens terminals meanwhile.
 */
static int open_master(int terminal)
{
	int lower[MAX_TERMINALS], count = 0, master = -1;
	while (count < MAX_TERMINALS) {
		int number, descriptor = open("/dev/pts/ptmx", O_RDWR | O_NOCTTY | O_CLOEXEC);
		if (descriptor < 0)
			break;
		if (ioctl(descriptor, TIOCGPTN, &number) == 0 && number == terminal) {
			master = descriptor;
			break;
		}
		lower[count++] = descriptor;
		if (number > terminal)
			break;
	}
	while (count > 0)
		close(lower[--count]);
	return master;
}

static void take_terminal(int terminal)
{
	char path[32];
	int unlocked = 0;
	while (__atomic_exchange_n(&plan->lock, 1, __ATOMIC_ACQUIRE))
		usleep(100);
	int master = open_master(terminal);
	if (master >= 0) {
		snprintf(path, sizeof(path), "/dev/pts/%d", terminal);
		ioctl(master, TIOCSPTLCK, &unlocked);
		int slave = open(path, O_RDWR | O_NOCTTY | O_CLOEXEC);
		if (slave >= 0 && ioctl(slave, TIOCSCTTY, 0) == 0) {
			/* Keep the slave open: a terminal that no process has open stops being a controlling terminal. */
			keep(slave);
			int number = keep(master);
			if (number >= 0)
				plan->kept[terminal] = number + 1;
		}
		if (slave >= 0)
			close(slave);
		close(master);
	}
	__atomic_store_n(&plan->lock, 0, __ATOMIC_RELEASE);
}

pid_t setsid(void)
{
	pid_t session = NEXT(setsid)();
	/* Skip the container's first process, which begins its session before its file systems are there. */
	for (int i = 0; plan != NULL && session > 1 && i < plan->sessions; i += 1)
		if (plan->of[i].session == session)
			take_terminal(plan->of[i].terminal);
	return session;
}

long syscall(long number, ...)
{
	SYSCALL_ARGUMENTS(given, number);
	if (number == SYS_kcmp && is_known_equal(given))
		return 0;
	if (number == SYS_clone3 && given[0] != 0)
		return fork_lightly((void *)given[0], (size_t)given[1]);
	return NEXT(syscall)(number, given[0], given[1], given[2], given[3], given[4], given[5]);
}

extern int has_terminals; /* see terminal-queues.c */

int openat64(int folder, const char *path, int flags, ...)
{
	va_list arguments;
	va_start(arguments, flags);
	int mode = va_arg(arguments, int);
	va_end(arguments);
	int archived = open_archived(folder, path, flags, mode);
	if (archived != NOT_ARCHIVED)
		return archived;
	note_layout_file(folder, path);
	note_pagemap_file(path);
	if (strcmp(path, "maps") == 0 && getenv("GODWIT_PLAN") != NULL)
		return shorten_own_maps(NEXT(openat64)(folder, path, flags, mode));
	if (strcmp(path, "smaps") == 0) {
		int lines = open_short_smaps(folder);
		if (lines >= 0 && process_without_guards() != 0)
			return lines;
		return hide_guarded_code(folder, lines >= 0 ? lines : NEXT(openat64)(folder, path, flags, mode));
	}
	if (strcmp(path, "map_files") == 0) {
		int opened = NEXT(openat64)(folder, path, flags, mode);
		note_map_files(opened);
		return opened;
	}
	if (has_no_file(folder, path)) {
		errno = ENOENT;
		return -1;
	}
	int mapped = open_mapped_file(folder, path, flags);
	if (mapped >= 0)
		return note_fdinfo(path, mapped);
	if (plan != NULL && strncmp(path, "ipcns-var-", 10) == 0)
		join_ipc();
	int matched = 0;
	if (sscanf(path, "task/%*d/cgroup%n", &matched) == 0 && matched > 0 && path[matched] == '\0' &&
	    getenv("GODWIT_ROOT") != NULL)
		path = "/dev/null";
	if (strstr(path, "ptmx") != NULL)
		has_terminals = 1;
	const char *number = strstr(path, "ptmx:");
	if (number == NULL || plan == NULL) {
		int opened = NEXT(openat64)(folder, path, flags, mode);
		/* In a user namespace, other processes cannot open a process's /proc files while it is not root. */
		if (opened < 0 && (errno == EACCES || errno == EPERM) && hold_users()) {
			opened = NEXT(openat64)(folder, path, flags, mode);
			release_users();
		}
		return note_fdinfo(path, opened);
	}
	int terminal = atoi(number + 5);
	if (terminal >= 0 && terminal < MAX_TERMINALS && plan->kept[terminal] > 0) {
		int master = get(plan->kept[terminal] - 1);
		if (master >= 0)
			fcntl(master, F_SETFL, flags);
		return master;
	}
	char plain[4096];
	snprintf(plain, sizeof(plain), "%.*s", (int)(number + 4 - path), path);
	return NEXT(openat64)(folder, plain, flags, mode);
}
