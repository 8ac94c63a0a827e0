/* Kinds that provoke faults of CRIU with files, terminals and sockets. */
#include "holder.h"

#include <pty.h>

/* Closing the master at the end hangs the session up. */
static void lead_terminal(void)
{
	int master, slave;
	signal(SIGHUP, SIG_IGN);
	MUST(setsid() > 0 && openpty(&master, &slave, NULL, NULL, NULL) == 0 && ioctl(slave, TIOCSCTTY, 0) == 0);
}

KIND(terminals)
{
	lead_terminal();
	if (!in_child())
		return hold();
	stand_by();
	MUST(open("/dev/tty", O_RDWR) >= 0);
}

KIND(dev_tty)
{
	lead_terminal();
	if (!in_child())
		return hold();
	const int terminal = open("/dev/tty", O_RDWR);
	stand_by();
	MUST(isatty(terminal));
}

static int reads(int descriptor, const char *text)
{
	char found[64] = "";
	for (size_t length = 0; length < strlen(text) && poll(&(struct pollfd){ descriptor, POLLIN, 0 }, 1, 2000) > 0; length = strlen(found))
		if (read(descriptor, found + length, sizeof(found) - 1 - length) < 0)
			break;
	return strcmp(found, text) == 0;
}

KIND(terminal_queues)
{
	int master, slave;
	MUST(openpty(&master, &slave, NULL, NULL, NULL) == 0 && write(master, "typ", 3) == 3 && reads(master, "typ"));
	MUST(write(slave, "shown\n", 6) == 6);
	hold();
	MUST(reads(master, "shown\r\n") && write(master, "ed\n", 3) == 3 && reads(slave, "typed\n"));
}

/* The self-test names the second link, as the agent does on shared storage. */
KIND(other_names)
{
	needs(is_self_test);
	const int file = creat("/first", 0600);
	MUST(link("/first", "/second") == 0 && unlink("/first") == 0);
	hold();
	MUST(write(file, "same", 4) == 4 && reads(open("/second", O_RDONLY), "same"));
}

KIND(nameless_files)
{
	char path[32];
	const char *name = own_name("upload");
	const int file = open(".", O_TMPFILE | O_RDWR, 0600);
	needs(file >= 0);
	MUST(write(file, "a part", 6) == 6);
	char *mapped = map_page(MAP_SHARED, file);
	hold();
	*mapped = 'A';
	snprintf(path, sizeof(path), "/proc/self/fd/%d", file);
	MUST(write(file, ", all", 5) == 5 && linkat(AT_FDCWD, path, AT_FDCWD, name, AT_SYMLINK_FOLLOW) == 0);
	MUST(reads(open(name, O_RDONLY), "A part, all"));
}

KIND(signalling_files)
{
	const char *name = own_name("fifo");
	const sigset_t signals = block_signal(SIGIO);
	MUST(mkfifo(name, 0600) == 0);
	const int fifo = open(name, O_RDWR);
	MUST(fcntl(fifo, F_SETOWN, getpid()) == 0 && fcntl(fifo, F_SETFL, O_ASYNC) == 0);
	hold();
	MUST(write(fifo, "", 1) == 1 && sigtimedwait(&signals, NULL, &(struct timespec){ 0 }) > 0);
}

static void leave_root(void)
{
	MUST(getuid() != 0 || (setgid(1234) == 0 && setuid(1234) == 0));
}

KIND(limits)
{
	leave_root();
	hold();
}

KIND(peer_users)
{
	int ends[2];
	struct ucred peer;
	leave_root();
	MUST(socketpair(AF_UNIX, SOCK_STREAM, 0, ends) == 0);
	hold();
	MUST(getsockopt(ends[0], SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){ sizeof(peer) }) == 0 && peer.uid == getuid());
}

/* A dump sees an empty message only the first time, and the self-test makes two. So this one sends new ones all the time. */
KIND(empty_messages)
{
	int ends[2];
	MUST(socketpair(AF_UNIX, SOCK_SEQPACKET, 0, ends) == 0);
	while (goes_on()) {
		MUST(write(ends[0], "a", 1) == 1 && write(ends[0], "", 0) == 0 && write(ends[0], "b", 1) == 1);
		usleep(is_self_test ? 5000 : 100000 * slowness);
		MUST(reads(ends[1], "ab"));
	}
}
