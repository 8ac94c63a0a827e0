/*
 * Corrects how CRIU dumps and restores unix sockets.
 *
 * Credentials. A connection remembers who connected and who listened (SO_PEERCRED), and servers grant access by that.
 * CRIU makes all connections again as root. Here each end is made with the user and group that its peer saw before.
 * The dump marks a socket by a number in the upper bits of its type, and the plan has
 * the credentials that this socket shows and those that it sees.
 *
 * Unread messages. CRIU takes an empty message for the end of a queue and drops all that follows. It also gives up when
 * a socket reports that its peer was closed with unread data. Here it reads on in both cases.
 *
 * Senders. CRIU 4.3 takes messages that carry their sender's credentials, but drops those whose sender has ended, and all time
 * stamps. It is shown control data of an unknown kind, so that it refuses them as earlier releases do.
 *
 * Resets. That report (ECONNRESET) comes only once, and is meant for the program. So a stream is not read beyond its end, and the
 * dump marks the socket. CRIU restores it as one end of a pair and closes the other end, which is given an unread byte here.
 */
#define _GNU_SOURCE
#include <poll.h>
#include <stdlib.h>
#include <sys/fsuid.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/un.h>

#include "corrections.h"

/* peer-users.ts and unsettled-sockets.ts in agent/criu/dump-files have the same numbers. */
#define IS_RESET (1 << 18)
#define MARK_SHIFT 20
#define MAX_MARKS 2048
/* The usual limit of messages in one queue (net.unix.max_dgram_qlen). */
#define MAX_EMPTY 512

struct account {
	unsigned int uid, gid;
};
static struct users {
	struct account shown, seen;
} marks[MAX_MARKS];
static int has_users;

/* A socket that this process has created with a marked type, and that may still have to listen or connect. */
static struct made {
	struct made *next;
	ino_t inode;
	const struct users *users;
} *made;

void prepare_peer_users(void)
{
	has_users = ENTRY(users) != NULL && is_on(PEER_USERS);
	EACH_ENTRY(users, one)
		marks[(uint64_t)one->mark % MAX_MARKS] = (struct users){ { one->shown_uid, one->shown_gid }, { one->seen_uid, one->seen_gid } };
}

/* The kernel resets these two settings whenever a process changes its user. */
static int was_dumpable, death_signal;

static void become_root(void)
{
	int error = errno;
	if (syscall(SYS_setresuid, -1, 0, -1) != 0 || syscall(SYS_setresgid, -1, 0, -1) != 0)
		abort();
	prctl(PR_SET_DUMPABLE, was_dumpable);
	prctl(PR_SET_PDEATHSIG, death_signal);
	errno = error;
}

/* Changes the effective user and group, but keeps root's access to files. become_root() must follow in any case. */
static int become(struct account user)
{
	was_dumpable = prctl(PR_GET_DUMPABLE);
	prctl(PR_GET_PDEATHSIG, &death_signal);
	if (syscall(SYS_setresgid, -1, user.gid, -1) != 0 || syscall(SYS_setresuid, -1, user.uid, -1) != 0)
		return -1;
	setfsuid(0);
	return 0;
}

static const struct users *users_of(int domain, int type)
{
	return domain == AF_UNIX && has_users && type >> MARK_SHIFT > 0 ? &marks[type >> MARK_SHIFT] : NULL;
}

static int unmarked(int type)
{
	return type & ((1 << MARK_SHIFT) - 1);
}

int open_socket(int domain, int type, int protocol)
{
	const struct users *users = users_of(domain, type);
	int descriptor = (int)syscall(SYS_socket, domain, users == NULL ? type : unmarked(type), protocol);
	struct stat found;
	if (users == NULL || descriptor < 0)
		return descriptor;
	struct made *one = malloc(sizeof(*one));
	if (one == NULL || fstat(descriptor, &found) != 0)
		abort();
	*one = (struct made){ made, found.st_ino, users };
	made = one;
	return descriptor;
}

/* Makes a system call on a socket as the user that the socket has to show. */
static int call_as(const struct users *users, long call, int descriptor, long first, long second)
{
	if (users == NULL)
		return (int)syscall(call, descriptor, first, second);
	int result = become(users->shown) == 0 ? (int)syscall(call, descriptor, first, second) : -1;
	become_root();
	return result;
}

/* CRIU moves a socket to its final descriptor before it connects it, so sockets are known by their inodes. */
static const struct users *made_for(int descriptor)
{
	struct stat found;
	if (made == NULL || fstat(descriptor, &found) != 0)
		return NULL;
	for (const struct made *one = made; one != NULL; one = one->next)
		if (one->inode == found.st_ino)
			return one->users;
	return NULL;
}

int call_as_its_user(long call, int descriptor, long first, long second)
{
	return call_as(made_for(descriptor), call, descriptor, first, second);
}

/* The ends of a pair show the same user. For two users, one end is accepted from a listener with a random name. */
static int connect_two_users(int type, const struct users *users, int ends[2])
{
	const struct users other = { users->seen, users->shown };
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	socklen_t length = sizeof(address);
	int listener = open_socket(AF_UNIX, type, 0);
	ends[0] = open_socket(AF_UNIX, type, 0);
	int is_connected = listener >= 0 && ends[0] >= 0 && bind(listener, &address, sizeof(address.sun_family)) == 0 &&
	                   getsockname(listener, &address, &length) == 0 && call_as(&other, SYS_listen, listener, 1, 0) == 0 &&
	                   call_as(users, SYS_connect, ends[0], (long)&address, length) == 0;
	/* CRIU needs the numbers that socketpair() would have chosen: the lowest free ones. */
	int accepted = is_connected ? accept(listener, NULL, NULL) : -1;
	if (accepted < 0)
		return -1;
	ends[1] = dup2(accepted, listener);
	close(accepted);
	return ends[1] < 0 ? -1 : 0;
}

static int open_pair_of_users(int domain, int type, int protocol, int ends[2])
{
	const struct users *users = users_of(domain, type);
	if (users == NULL)
		return (int)syscall(SYS_socketpair, domain, type, protocol, ends);
	if (users->shown.uid != users->seen.uid || users->shown.gid != users->seen.gid)
		return connect_two_users(unmarked(type), users, ends);
	int result = become(users->shown) == 0 ? (int)syscall(SYS_socketpair, domain, unmarked(type), protocol, ends) : -1;
	become_root();
	return result;
}

int open_socket_pair(int domain, int type, int protocol, int ends[2])
{
	if (open_pair_of_users(domain, type & ~IS_RESET, protocol, ends) != 0)
		return -1;
	return (type & IS_RESET) == 0 || syscall(SYS_write, ends[0], "", 1) == 1 ? 0 : -1;
}

static int keeps_messages(int descriptor)
{
	int type;
	socklen_t length = sizeof(type);
	return getsockopt(descriptor, SOL_SOCKET, SO_TYPE, &type, &length) == 0 && type != SOCK_STREAM;
}

static int would_take_error(int descriptor)
{
	int peeked, unread;
	socklen_t length = sizeof(peeked);
	struct pollfd asked = { descriptor, 0, 0 };
	return poll(&asked, 1, 0) == 1 && (asked.revents & POLLERR) != 0 && ioctl(descriptor, FIONREAD, &unread) == 0 &&
	       getsockopt(descriptor, SOL_SOCKET, SO_PEEK_OFF, &peeked, &length) == 0 && peeked >= unread;
}

ssize_t peek_past_empty(int descriptor, struct msghdr *message, int flags)
{
	if (flags == (MSG_DONTWAIT | MSG_PEEK) && is_on(EMPTY_MESSAGES) && would_take_error(descriptor)) {
		errno = EAGAIN;
		return -1;
	}
	const struct msghdr asked = *message;
	ssize_t length = NEXT(recvmsg)(descriptor, message, flags);
	if (flags != (MSG_DONTWAIT | MSG_PEEK) || !is_on(EMPTY_MESSAGES))
		return length;
	/* Retries are limited, because a socket that is shut down returns 0 for ever. */
	for (int tries = 0; tries < MAX_EMPTY && (length < 0 ? errno == ECONNRESET : length == 0 && keeps_messages(descriptor)); tries += 1) {
		*message = asked;
		length = NEXT(recvmsg)(descriptor, message, flags);
	}
	for (struct cmsghdr *one = length > 0 ? CMSG_FIRSTHDR(message) : NULL; one != NULL; one = CMSG_NXTHDR(message, one))
		if (one->cmsg_type != SCM_RIGHTS)
			one->cmsg_type = -1;
	return length;
}
