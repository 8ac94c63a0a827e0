/* Makes the same calls as CRIU, for agent/criu/shortcuts.integration.test.ts. Usage: asks smaps|epoll|waits. */
#define _GNU_SOURCE
#define _FILE_OFFSET_BITS 64
#include <fcntl.h>
#include <linux/kcmp.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#define CHILDREN 200

/* The library looks for these symbols of CRIU. */
int fdstore_add, fdstore_get, inherit_fd_add, inherit_fd_lookup_id, __userns_call;

int get_service_fd(void)
{
	return -1;
}

static pid_t sleeper(void)
{
	pid_t pid = fork();
	if (pid == 0 && prctl(PR_SET_PDEATHSIG, SIGKILL) == 0)
		for (;;)
			pause();
	return pid;
}

/* Prints the smaps of a process with many kinds of mappings twice: as CRIU opens it, and by its whole path. */
static void smaps(void)
{
	static const int advice[] = { MADV_SEQUENTIAL, MADV_RANDOM, MADV_DONTDUMP, MADV_WIPEONFORK, MADV_NOHUGEPAGE };
	static const int flags[] = { MAP_PRIVATE, MAP_SHARED, MAP_PRIVATE | MAP_NORESERVE, MAP_PRIVATE | MAP_GROWSDOWN };
	char path[64], piece[4096];
	for (int i = 0; i < 3000; i += 1)
		madvise(mmap(NULL, 4096, i % 7, flags[i % 4] | MAP_ANONYMOUS, -1, 0), 4096, advice[i % 5]);
	pid_t pid = sleeper();
	kill(pid, SIGSTOP);
	waitpid(pid, NULL, WUNTRACED);
	snprintf(path, sizeof(path), "/proc/%d", pid);
	int files[] = { openat(open(path, O_PATH), "smaps", O_RDONLY), open(strcat(path, "/smaps"), O_RDONLY) };
	for (int i = 0; i < 2; i += 1) {
		for (ssize_t bytes; (bytes = read(files[i], piece, sizeof(piece))) > 0;)
			fwrite(piece, 1, (size_t)bytes, stdout);
		putchar(0);
	}
	kill(pid, SIGKILL);
}

static int watch(int instance, int descriptor)
{
	struct epoll_event event = { EPOLLIN };
	epoll_ctl(instance, EPOLL_CTL_ADD, descriptor, &event);
	return descriptor;
}

/* Prints how many of the files that are watched under a number are the one that has this number now. */
static void count_equal(const char *name, int instance, int descriptor)
{
	int equal = 0;
	for (unsigned int place = 0; place < 3; place += 1) {
		struct kcmp_epoll_slot slot = { (unsigned int)instance, (unsigned int)descriptor, place };
		equal += syscall(SYS_kcmp, getpid(), getpid(), KCMP_EPOLL_TFD, descriptor, &slot) == 0;
	}
	printf("%s %d\n", name, equal);
}

/* Gives the number to another file. The old one stays open, and therefore watched. */
static int replace(int descriptor, int by)
{
	return dup(descriptor) < 0 ? -1 : dup2(by, descriptor);
}

static void epoll(void)
{
	int instance = epoll_create1(0), other = epoll_create1(0), ends[2];
	char path[64];
	int plain = watch(instance, socket(AF_UNIX, SOCK_STREAM, 0));
	int replaced = replace(watch(instance, socket(AF_UNIX, SOCK_STREAM, 0)), plain);
	int twice = watch(instance, replace(watch(instance, socket(AF_UNIX, SOCK_STREAM, 0)), plain));
	if (pipe(ends) != 0)
		exit(1);
	snprintf(path, sizeof(path), "/proc/self/fd/%d", ends[0]);
	int reopened = replace(watch(instance, ends[0]), open(path, O_RDONLY));
	count_equal("plain", instance, plain);
	count_equal("replaced", instance, replaced);
	count_equal("twice", instance, twice);
	count_equal("reopened", instance, reopened);
	count_equal("elsewhere", other, plain);
}

/* Prints the creation index of each of many traced processes, in the order in which wait4() reports them. */
static void waits(void)
{
	pid_t pids[CHILDREN];
	for (int i = 0; i < CHILDREN; i += 1) {
		ptrace(PTRACE_SEIZE, pids[i] = sleeper(), 0, 0);
		ptrace(PTRACE_INTERRUPT, pids[i], 0, 0);
		wait4(pids[i], NULL, __WALL, NULL);
	}
	for (int i = 0; i < CHILDREN; i += 1)
		ptrace(PTRACE_CONT, pids[i], 0, 0);
	/* The half that the shortcut asks about first stops last. */
	for (int half = 1; half >= 0; half -= 1) {
		for (int i = 0; i < CHILDREN / 2; i += 1)
			ptrace(PTRACE_INTERRUPT, pids[half * CHILDREN / 2 + i], 0, 0);
		for (int i = 0; i < CHILDREN / 2; i += 1)
			for (int at = 0, pid = wait4(-1, NULL, __WALL, NULL); at < CHILDREN; at += 1)
				if (pids[at] == pid)
					printf("%d\n", at);
	}
	for (int i = 0; i < CHILDREN; i += 1)
		kill(pids[i], SIGKILL);
}

int main(int count, char **words)
{
	if (count == 2)
		(strcmp(words[1], "smaps") == 0 ? smaps : strcmp(words[1], "epoll") == 0 ? epoll : waits)();
	return 0;
}
