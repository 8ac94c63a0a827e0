/*
 * Saves what CRIU leaves out of sockets and other open files, above all options, and sets it again at the target.
 *
 *   godwit-sockets save FILE      while the container runs, and once more when it is frozen
 *   godwit-sockets restore FILE   when it is restored and has not run yet
 *
 * Standard input contains the pids of the container's processes, as this process sees them, in one line with
 * blanks between them. The first is the container's init.
 *
 * This is a program in C because a container may have thousands of sockets, each with some seventy options,
 * which take a tenth of a millisecond. Therefore `save` reads two lines of pids. After the first, it looks at
 * all sockets but the first MOST_IN_FREEZE, and prints "ready". After the second, while clients wait, it looks at
 * those, at new ones, at unix sockets and at the options that were set, and writes FILE.
 * If there is no second line, it ends.
 *
 * It must never hold a socket while the container runs. If the program closed its descriptor meanwhile, epoll would
 * go on reporting it. So the first pass works in turns: it prints "turn", and reads an empty line when the
 * container has been frozen for it. A turn ends with the next line of output.
 *
 * Only options that differ from a new socket of the same kind are written. Each line of FILE begins with a
 * letter:
 *   S PID FD DOMAIN TYPE PROTOCOL   a socket: a process (as the container numbers it) and its descriptor
 *   O LEVEL NAME VALUE              an option of the socket above, in hexadecimal
 *   G LEVEL INTERFACE FILTER        a multicast group that it has joined: a struct group_filter, in hexadecimal
 *   B ADDRESS                       the address to which a ping or raw socket is bound: a struct sockaddr, in hexadecimal
 *   C ADDRESS                       the address to which it is connected
 *   F                               descriptors are on their way to this unix socket
 *   P INODE UID GID UID GID         the user that a unix socket reports for its peer, and that of its holder; for the agent
 *   R INODE                         a unix socket whose peer was closed with unread data, and that has not told so yet; for the agent
 *   T PID FD OUTPUT INPUT           the master of a terminal whose slave is closed, with its unread data: "x", then hexadecimal
 *   U, W, E                         see files.h
 *
 * `save` ends with code 3 and a reason on standard error if CRIU would lose something that is not saved here.
 */
#define _GNU_SOURCE
#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <linux/netlink.h>
#include <net/if.h>
#include <netinet/in.h>
#include <poll.h>
#include <sched.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <time.h>
#include <unistd.h>

#include "files.h"
#include "options.h"
#include "senders.h"
#include "terminal-queues.h"
#include "../crowd/hidden.h"

enum { LONGEST_VALUE = 256, MAX_KINDS = 64, MAX_GROUPS = 4096, MAX_SOURCES = 64, MOST_IN_FREEZE = 128, TURN_MS = 10 };
enum { STATE_CONNECTED = 1, TCP_STATE_CLOSE = 7, TCP_STATE_LISTEN = 10, TCP_INFO_OPTION = 11, TCP_REPAIR_OPTION = 19 };
enum { REFUSED = 3, QUEUE_BYTES = 32768, MAX_PASSED = 253 };

struct value {
	int length; /* -1: there is no such option */
	unsigned char bytes[LONGEST_VALUE];
};

static void read_value(int descriptor, const struct option *option, struct value *value)
{
	socklen_t length = option->size == 0 ? LONGEST_VALUE : (socklen_t)option->size;
	memset(value->bytes, 0, length);
	value->length = getsockopt(descriptor, option->level, option->name, value->bytes, &length) == 0 ? (int)length : -1;
}

/* --- kinds of sockets -------------------------------------------------------------------------- */

/*
 * The options of a new socket of one kind, in this network namespace. Options that the kind lacks are not
 * read again.
 */
struct kind {
	int domain, type, protocol;
	struct value *values;
};

static int number_of(int descriptor, int name)
{
	int value = -1;
	socklen_t length = sizeof value;
	return getsockopt(descriptor, SOL_SOCKET, name, &value, &length) == 0 ? value : -1;
}

static const struct kind *kind_of(int descriptor)
{
	static struct kind kinds[MAX_KINDS];
	static int count;
	const int domain = number_of(descriptor, SO_DOMAIN), type = number_of(descriptor, SO_TYPE);
	const int protocol = number_of(descriptor, SO_PROTOCOL);
	for (int at = 0; at < count; at++)
		if (kinds[at].domain == domain && kinds[at].type == type && kinds[at].protocol == protocol)
			return &kinds[at];
	if (count == MAX_KINDS)
		return NULL;
	const int fresh = socket(domain, type | SOCK_CLOEXEC, protocol);
	struct value *values = fresh < 0 ? NULL : calloc(OPTIONS, sizeof *values);
	if (values == NULL)
		return NULL;
	for (int at = 0; at < OPTIONS; at++)
		read_value(fresh, &options[at], &values[at]);
	close(fresh);
	kinds[count] = (struct kind){ domain, type, protocol, values };
	return &kinds[count++];
}

/* --- processes and their descriptors ----------------------------------------------------------- */

static int pid_as_seen_inside(int pid)
{
	char path[64], line[256];
	snprintf(path, sizeof path, "/proc/%d/status", pid);
	FILE *file = fopen(path, "re");
	int inner = -1;
	while (file != NULL && fgets(line, sizeof line, file) != NULL) {
		if (strncmp(line, "NSpid:", 6) != 0)
			continue;
		const char *last = strrchr(line, '\t');
		if (last != NULL)
			inner = atoi(last + 1);
		break;
	}
	if (file != NULL)
		fclose(file);
	return inner;
}

/* Returns a number from a line of a file in /proc/PID, or 0 if there is no such line. */
static unsigned number_in(int pid, const char *name, const char *format)
{
	char path[64], line[256];
	unsigned number = 0;
	snprintf(path, sizeof path, "/proc/%d/%s", pid, name);
	FILE *file = fopen(path, "re");
	while (file != NULL && fgets(line, sizeof line, file) != NULL && sscanf(line, format, &number) != 1)
		continue;
	if (file != NULL)
		fclose(file);
	return number;
}

static int events_of(int descriptor)
{
	struct pollfd asked = { descriptor, POLLIN | POLLRDHUP, 0 };
	return poll(&asked, 1, 0) == 1 ? asked.revents : 0;
}

static ino_t namespace_of(int pid, const char *name)
{
	char path[64];
	struct stat file;
	snprintf(path, sizeof path, "/proc/%d/ns/%s", pid, name);
	return stat(path, &file) == 0 ? file.st_ino : 0;
}

static int open_pid(int pid)
{
	return (int)syscall(SYS_pidfd_open, pid, 0);
}
static int take(int process, int descriptor)
{
	return (int)syscall(SYS_pidfd_getfd, process, descriptor, 0);
}

/* Sockets are remembered by inode number. Several processes may have the same one open. */
struct known {
	ino_t inode;
	int look; /* the last look that found it */
	int is_local; /* a unix socket */
	struct owner owner;
	char *settings; /* lines for FILE */
	size_t length; /* of the lines; 0: the socket has only usual settings */
	unsigned char is_set[(OPTIONS + 7) / 8]; /* a bit for each option that has a line */
};
static struct {
	struct known *places;
	size_t size, used;
} sockets;

static struct known *place_of(ino_t inode)
{
	if (sockets.used * 2 >= sockets.size) {
		struct known *old = sockets.places;
		const size_t before = sockets.size;
		sockets.size = before == 0 ? 1024 : before * 2, sockets.used = 0;
		if ((sockets.places = calloc(sockets.size, sizeof *old)) == NULL)
			exit(1);
		for (size_t at = 0; at < before; at++)
			if (old[at].inode != 0)
				*place_of(old[at].inode) = old[at];
		free(old);
	}
	size_t at = (inode * 2654435761u) % sockets.size;
	for (; sockets.places[at].inode != 0; at = (at + 1) % sockets.size)
		if (sockets.places[at].inode == inode)
			return &sockets.places[at];
	sockets.places[at].inode = inode, sockets.used++;
	return &sockets.places[at];
}

/* --- multicast groups -------------------------------------------------------------------------- */

/*
 * The kernel does not list the groups of a socket. It lists those of an interface, and tells whether a socket
 * is in one.
 */
static struct group {
	int level, interface, users;
	struct sockaddr_storage address;
	char name[IF_NAMESIZE];
} groups[MAX_GROUPS];
static int group_count;

static void add_group(int level, int interface, const char *name, int users, const void *address)
{
	if (group_count == MAX_GROUPS)
		return;
	struct group *group = &groups[group_count++];
	*group = (struct group){ .level = level, .interface = interface, .users = users };
	snprintf(group->name, sizeof group->name, "%s", name);
	if (level == IPPROTO_IP) {
		struct sockaddr_in *four = (struct sockaddr_in *)&group->address;
		four->sin_family = AF_INET;
		memcpy(&four->sin_addr, address, 4);
	} else {
		struct sockaddr_in6 *six = (struct sockaddr_in6 *)&group->address;
		six->sin6_family = AF_INET6;
		memcpy(&six->sin6_addr, address, 16);
	}
}

static void find_groups(int pid)
{
	group_count = 0;
	char path[64], line[256], name[IF_NAMESIZE] = "", digits[33] = "";
	int interface = 0, users;
	unsigned address;
	snprintf(path, sizeof path, "/proc/%d/net/igmp", pid);
	FILE *file = fopen(path, "re");
	while (file != NULL && fgets(line, sizeof line, file) != NULL) {
		if (line[0] >= '0' && line[0] <= '9')
			sscanf(line, "%d %15s", &interface, name);
		else if (sscanf(line, " %8X %d", &address, &users) == 2)
			add_group(IPPROTO_IP, interface, name, users, &address);
	}
	if (file != NULL)
		fclose(file);
	snprintf(path, sizeof path, "/proc/%d/net/igmp6", pid);
	file = fopen(path, "re");
	while (file != NULL && fgets(line, sizeof line, file) != NULL) {
		unsigned char bytes[16];
		if (sscanf(line, "%d %15s %32s %d", &interface, name, digits, &users) != 4)
			continue;
		for (int at = 0; at < 16; at++)
			sscanf(digits + 2 * at, "%2hhx", &bytes[at]);
		add_group(IPPROTO_IPV6, interface, name, users, bytes);
	}
	if (file != NULL)
		fclose(file);
}

static void write_digits(FILE *file, const void *bytes, size_t length)
{
	for (size_t at = 0; at < length; at++)
		fprintf(file, "%02x", ((const unsigned char *)bytes)[at]);
}

static void write_bytes(FILE *file, const void *bytes, size_t length)
{
	write_digits(file, bytes, length);
	fputc('\n', file);
}

/* --- save -------------------------------------------------------------------------------------- */

static void write_groups(FILE *file, int socket, const struct kind *kind)
{
	static union {
		struct group_filter filter;
		char room[GROUP_FILTER_SIZE(MAX_SOURCES)];
	} answer;
	for (struct group *group = groups; group < groups + group_count; group++) {
		if (group->users == 0 || (group->level == IPPROTO_IPV6 && kind->domain != AF_INET6))
			continue;
		memset(&answer, 0, sizeof answer);
		answer.filter.gf_interface = (uint32_t)group->interface;
		answer.filter.gf_group = group->address;
		answer.filter.gf_numsrc = MAX_SOURCES;
		socklen_t length = sizeof answer;
		if (getsockopt(socket, group->level, MCAST_MSFILTER, &answer, &length) != 0)
			continue;
		if (answer.filter.gf_numsrc > MAX_SOURCES)
			answer.filter.gf_numsrc = MAX_SOURCES;
		group->users--;
		fprintf(file, "G %d %s ", group->level, group->name);
		write_bytes(file, &answer, GROUP_FILTER_SIZE(answer.filter.gf_numsrc));
	}
}

union address {
	struct sockaddr any;
	struct sockaddr_in four;
	struct sockaddr_in6 six;
};

static int is_ping_or_raw(int domain, int type, int protocol)
{
	if (domain != AF_INET && domain != AF_INET6)
		return 0;
	return type == SOCK_RAW || (type == SOCK_DGRAM && (protocol == IPPROTO_ICMP || protocol == IPPROTO_ICMPV6));
}

/* A ping or raw socket is usually connected to port 0, for which getpeername() fails. /proc lists its peer. */
static int find_peer(ino_t inode, const struct kind *kind, union address *peer)
{
	char path[32], line[256], digits[33] = "";
	unsigned port, state;
	unsigned long found;
	int is_connected = 0;
	snprintf(path, sizeof path, "/proc/self/net/%s%s", kind->type == SOCK_RAW ? "raw" : "icmp", kind->domain == AF_INET6 ? "6" : "");
	FILE *table = fopen(path, "re");
	while (table != NULL && !is_connected && fgets(line, sizeof line, table) != NULL)
		is_connected = sscanf(line, "%*s %*s %32[0-9A-F]:%x %x %*s %*s %*s %*s %*s %lu", digits, &port, &state, &found) == 4 &&
		               found == inode && state == STATE_CONNECTED;
	if (table != NULL)
		fclose(table);
	if (!is_connected)
		return 0;
	uint32_t *words = kind->domain == AF_INET ? &peer->four.sin_addr.s_addr : peer->six.sin6_addr.s6_addr32;
	for (int at = 0; at < (kind->domain == AF_INET ? 1 : 4); at++)
		sscanf(digits + 8 * at, "%8x", &words[at]);
	peer->four.sin_port = htons((uint16_t)port);
	return 1;
}

/* CRIU does not bind ICMP sockets, although a ping socket's port is its identifier, and does not connect to port 0. */
static void write_addresses(FILE *file, int socket, ino_t inode, const struct kind *kind)
{
	union address address = { 0 };
	socklen_t length = sizeof address;
	if (getsockname(socket, &address.any, &length) != 0)
		return;
	if (address.four.sin_port != 0) {
		fputs("B ", file);
		write_bytes(file, &address, length);
	}
	if (!find_peer(inode, kind, &address))
		return;
	fputs("C ", file);
	write_bytes(file, &address, length);
}

/* With `only_set`, it reads only the options that the last look found set. */
static void look_at(struct known *known, int socket, const struct kind *kind, int only_set)
{
	free(known->settings);
	known->settings = NULL, known->length = 0;
	unsigned char state = TCP_STATE_CLOSE;
	socklen_t length = sizeof state;
	if (kind->protocol == IPPROTO_TCP)
		getsockopt(socket, LEVEL_TCP, TCP_INFO_OPTION, &state, &length);
	const int connected = state != TCP_STATE_CLOSE && state != TCP_STATE_LISTEN;
	const int local = kind->domain != AF_INET && kind->domain != AF_INET6;
	FILE *file = open_memstream(&known->settings, &known->length);
	if (file == NULL)
		exit(1);
	for (int at = 0; at < OPTIONS; at++) {
		const struct value *usual = &kind->values[at];
		const enum when when = options[at].when;
		if (only_set && !(known->is_set[at / 8] & 1 << at % 8))
			continue;
		if (usual->length < 0 || (when == UNCONNECTED && connected) || (when == LISTENING && state != TCP_STATE_LISTEN) ||
		    (when == LOCAL && !local))
			continue;
		struct value value;
		read_value(socket, &options[at], &value);
		if (value.length < 0)
			continue;
		if (value.length == usual->length && memcmp(value.bytes, usual->bytes, (size_t)value.length) == 0)
			continue;
		known->is_set[at / 8] |= (unsigned char)(1 << at % 8);
		fprintf(file, "O %d %d ", options[at].level, options[at].name);
		write_bytes(file, value.bytes, (size_t)value.length);
	}
	if ((kind->domain == AF_INET || kind->domain == AF_INET6) && kind->type != SOCK_STREAM)
		write_groups(file, socket, kind);
	if (is_ping_or_raw(kind->domain, kind->type, kind->protocol))
		write_addresses(file, socket, known->inode, kind);
	if (fclose(file) != 0)
		exit(1);
}

/* A process and its pidfd. Its inner pid, the host ids of its namespace's root and its effective ids are read lazily. */
struct holder {
	int pid, process, inner, is_read;
	unsigned root_uid, root_gid, uid, gid;
};

static int inner_pid_of(struct holder *holder)
{
	return holder->inner != 0 ? holder->inner : (holder->inner = pid_as_seen_inside(holder->pid));
}

static void write_users(FILE *file, int socket, ino_t inode, struct holder *holder)
{
	struct ucred peer;
	socklen_t length = sizeof peer;
	if (getsockopt(socket, SOL_SOCKET, SO_PEERCRED, &peer, &length) != 0 || peer.uid == (uid_t)-1)
		return;
	const int pid = holder->pid;
	if (!holder->is_read)
		*holder = (struct holder){ pid,
			                       holder->process,
			                       holder->inner,
			                       1,
			                       number_in(pid, "uid_map", " 0 %u"),
			                       number_in(pid, "gid_map", " 0 %u"),
			                       number_in(pid, "status", "Uid: %*u %u"),
			                       number_in(pid, "status", "Gid: %*u %u") };
	if (peer.uid < holder->root_uid || peer.gid < holder->root_gid)
		return;
	fprintf(file, "P %lu %u %u %u %u\n", (unsigned long)inode, peer.uid - holder->root_uid, peer.gid - holder->root_gid,
	        holder->uid - holder->root_uid, holder->gid - holder->root_gid);
}

/* Returns whether passed descriptors are queued in a unix socket. Exits if CRIU would not find the socket's queue. */
static int look_at_queue(int socket, const struct kind *kind, int pid, const char *descriptor)
{
	char name[32];
	int bytes = -1;
	const int events = events_of(socket);
	if (!(events & POLLIN))
		return 0;
	if (kind->type == SOCK_DGRAM && !(events & POLLRDHUP) && ioctl(socket, FIONREAD, &bytes) == 0 && bytes == 0) {
		fputs("a process has not read an empty datagram in a unix socket yet; try again\n", stderr);
		exit(REFUSED);
	}
	snprintf(name, sizeof name, "fdinfo/%.16s", descriptor);
	return number_in(pid, name, "scm_fds: %u") > 0;
}

/* If no process has a terminal's slave open, CRIU loses its queues and the hangup that the master sees. */
static void write_terminal(FILE *file, int master, int inner, const char *descriptor)
{
	static char data[QUEUE_BYTES];
	const int slave = events_of(master) & POLLHUP ? ioctl(master, TIOCGPTPEER, O_RDWR | O_NOCTTY | O_NONBLOCK) : -1;
	if (slave < 0)
		return;
	const int ends[] = { master, slave }, flags = fcntl(master, F_GETFL);
	fcntl(master, F_SETFL, flags | O_NONBLOCK);
	fprintf(file, "T %d %s", inner, descriptor);
	for (int at = 0; at < 2; at++) {
		size_t length = 0;
		for (ssize_t more; length < sizeof data && (more = read_queue("", ends[at], data + length, sizeof data - length)) > 0;)
			length += (size_t)more;
		/* Put the data back, because the container resumes here if the move is aborted. */
		if (length > 0)
			write_queue("", ends[1 - at], data, length);
		fputs(" x", file);
		write_digits(file, data, length);
	}
	fputc('\n', file);
	fcntl(master, F_SETFL, flags);
	close(slave);
}

static void save_terminal(FILE *file, int process, int inner, const char *descriptor, dev_t device)
{
	unsigned number;
	const int master = take(process, atoi(descriptor));
	if (master < 0)
		return;
	/* All masters have the same inode. This key lies beyond the inodes of sockets, which have 32 bits. */
	struct known *known = ioctl(master, TIOCGPTN, &number) == 0 ? place_of((ino_t)device << 32 | number) : NULL;
	if (known != NULL && known->look++ == 0)
		write_terminal(file, master, inner, descriptor);
	close(master);
}

static int64_t now_ms(void)
{
	struct timespec now;
	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static void await_turn(void)
{
	static int64_t until;
	if (now_ms() < until)
		return;
	puts("turn");
	fflush(stdout);
	if (getchar() != '\n')
		exit(0);
	until = now_ms() + TURN_MS;
}

static void save_socket(FILE *file, int look, struct holder *holder, const char *descriptor, ino_t inode)
{
	static int left_out, in_freeze;
	struct known *known = place_of(inode);
	if (known->look == look)
		return;
	known->look = look;
	if (file == NULL && left_out++ < MOST_IN_FREEZE)
		return;
	if (file == NULL)
		await_turn();
	const int is_new = known->settings == NULL;
	const int is_done = !is_new && !known->is_local && known->length == 0 && in_freeze >= MOST_IN_FREEZE;
	const int socket = is_done ? -1 : take(holder->process, atoi(descriptor));
	const struct kind *kind = socket < 0 ? NULL : kind_of(socket);
	if (kind != NULL) {
		const int is_whole = file == NULL || in_freeze++ < MOST_IN_FREEZE || is_new;
		if (is_whole || known->length > 0)
			look_at(known, socket, kind, !is_whole);
		known->is_local = kind->domain == AF_UNIX;
		known->owner = owner_of(socket);
		if (file != NULL && known->is_local && kind->type == SOCK_DGRAM)
			note_senders(socket);
		const int is_passed_to = file != NULL && known->is_local && look_at_queue(socket, kind, holder->pid, descriptor);
		if (file != NULL && (known->length > 0 || is_passed_to))
			fprintf(file, "S %d %s %d %d %d\n%s%s", inner_pid_of(holder), descriptor, kind->domain, kind->type, kind->protocol,
			        known->settings, is_passed_to ? "F\n" : "");
		if (file != NULL && known->is_local && kind->type != SOCK_DGRAM) {
			write_users(file, socket, inode, holder);
			if (events_of(socket) & POLLERR)
				fprintf(file, "R %lu\n", (unsigned long)inode);
		}
	}
	if (socket >= 0)
		close(socket);
	if (file != NULL && is_unusual_owner(known->owner))
		write_owner(file, inner_pid_of(holder), descriptor, known->owner);
}

static void save_other(FILE *file, struct holder *holder, int folder, const char *descriptor, const struct stat *what)
{
	char link[32] = "";
	const struct owner owner = { what->st_uid, what->st_gid, what->st_mode };
	if (is_pipe(what) && is_unusual_owner(owner) && place_of((ino_t)what->st_dev << 32 | what->st_ino)->look++ == 0)
		write_owner(file, inner_pid_of(holder), descriptor, owner);
	const int is_timer =
	    is_anonymous(what) && readlinkat(folder, descriptor, link, sizeof link - 1) > 0 && strcmp(link, "anon_inode:[timerfd]") == 0;
	const int taken = is_timer || S_ISDIR(what->st_mode) ? take(holder->process, atoi(descriptor)) : -1;
	if (taken < 0)
		return;
	(is_timer ? write_timer : write_folder)(file, inner_pid_of(holder), descriptor, taken);
	close(taken);
}

/* The crowd's descriptors, whose inodes need no lookup in /proc. A sibling's other sockets are also its model's. */
static struct hidden_list crowd;

static void save_folder(FILE *file, int look, struct holder *holder)
{
	char path[64];
	snprintf(path, sizeof path, "/proc/%d/fd", holder->pid);
	DIR *folder = find_hidden(&crowd, HIDDEN_TASK, (uint32_t)holder->pid, 0) ? NULL : opendir(path);
	for (struct dirent *entry; folder != NULL && (entry = readdir(folder)) != NULL;) {
		struct stat what;
		if (entry->d_name[0] == '.' || find_hidden(&crowd, HIDDEN_DESCRIPTOR, (uint32_t)holder->pid, (uint32_t)atoi(entry->d_name)) ||
		    fstatat(dirfd(folder), entry->d_name, &what, 0) != 0)
			continue;
		if (file != NULL && S_ISCHR(what.st_mode) && what.st_rdev == makedev(5, 2))
			save_terminal(file, holder->process, inner_pid_of(holder), entry->d_name, what.st_dev);
		if (S_ISSOCK(what.st_mode))
			save_socket(file, look, holder, entry->d_name, what.st_ino);
		else if (file != NULL)
			save_other(file, holder, dirfd(folder), entry->d_name, &what);
	}
	if (folder != NULL)
		closedir(folder);
}

/* `file` is NULL in the first pass. */
static void save(FILE *file, int look, const int *pids, int count)
{
	find_groups(pids[0]);
	for (int at = 0; at < count; at++) {
		struct holder holder = { .pid = pids[at], .process = open_pid(pids[at]) };
		if (holder.process < 0)
			continue;
		save_folder(file, look, &holder);
		for (size_t one = 0; one < crowd.count; one++) {
			char descriptor[16];
			if (crowd.all[one].kind != HIDDEN_DESCRIPTOR || crowd.all[one].first != (uint32_t)holder.pid)
				continue;
			snprintf(descriptor, sizeof descriptor, "%d", (int)crowd.all[one].second);
			save_socket(file, look, &holder, descriptor, crowd.all[one].with);
		}
		close(holder.process);
	}
}

/* --- restore ----------------------------------------------------------------------------------- */

static int bytes_of(const char *text, unsigned char *bytes, int room)
{
	int length = 0;
	for (; length < room && isxdigit((unsigned char)text[0]) && isxdigit((unsigned char)text[1]); text += 2)
		bytes[length++] = (unsigned char)strtoul((char[]){ text[0], text[1], '\0' }, NULL, 16);
	return length;
}

/*
 * The file comes from another host. That host must not be able to set any other option with root's privileges
 * here.
 */
static int is_known(int level, int name)
{
	for (int at = 0; at < OPTIONS; at++)
		if (options[at].level == level && options[at].name == name)
			return 1;
	return 0;
}

static int join(int socket, int level, const char *name, const struct group_filter *filter)
{
	struct group_req request = { .gr_interface = if_nametoindex(name), .gr_group = filter->gf_group };
	if (setsockopt(socket, level, MCAST_JOIN_GROUP, &request, sizeof request) != 0 && errno != EADDRINUSE)
		return -1;
	if (filter->gf_fmode == MCAST_EXCLUDE && filter->gf_numsrc == 0)
		return 0;
	struct group_filter *here = (struct group_filter *)filter;
	here->gf_interface = request.gr_interface;
	return setsockopt(socket, level, MCAST_MSFILTER, here, GROUP_FILTER_SIZE(here->gf_numsrc));
}

/* Binds or connects a ping or raw socket. Other kinds are refused, because the address comes from another host. */
static int place(int socket, char letter, const unsigned char *address, int length)
{
	errno = EPROTOTYPE;
	if (!is_ping_or_raw(number_of(socket, SO_DOMAIN), number_of(socket, SO_TYPE), number_of(socket, SO_PROTOCOL)))
		return -1;
	if (letter == 'C')
		return connect(socket, (const struct sockaddr *)address, (socklen_t)length);
	union address peer;
	socklen_t room = sizeof peer;
	if (getpeername(socket, &peer.any, &room) == 0) {
		/* CRIU's connect has bound the socket already. A raw socket that was disconnected would never receive again. */
		if (number_of(socket, SO_TYPE) == SOCK_RAW)
			return 0;
		connect(socket, &(struct sockaddr){ .sa_family = AF_UNSPEC }, sizeof(struct sockaddr));
	}
	return bind(socket, (const struct sockaddr *)address, (socklen_t)length);
}

/*
 * CRIU turns off TCP repair mode through descriptors, so it misses connections that are in flight in a unix socket
 * (SCM_RIGHTS). Those could be neither read nor written. Peeking at the queue yields descriptors for them.
 */
static void end_repair_of_passed(int socket)
{
	static char data[1 << 20];
	const int before = number_of(socket, SO_PEEK_OFF), start = 0, off_without_probe = -1;
	setsockopt(socket, SOL_SOCKET, SO_PEEK_OFF, &start, sizeof start);
	for (;;) {
		union {
			struct cmsghdr first;
			char room[2 * CMSG_SPACE(MAX_PASSED * sizeof(int))];
		} control;
		struct iovec into = { data, sizeof data };
		struct msghdr message = { .msg_iov = &into, .msg_iovlen = 1, .msg_control = &control, .msg_controllen = sizeof control };
		if (recvmsg(socket, &message, MSG_PEEK | MSG_DONTWAIT) <= 0)
			break;
		for (struct cmsghdr *part = CMSG_FIRSTHDR(&message); part != NULL; part = CMSG_NXTHDR(&message, part))
			for (size_t at = 0; part->cmsg_type == SCM_RIGHTS && CMSG_LEN((at + 1) * sizeof(int)) <= part->cmsg_len; at++) {
				const int passed = ((int *)CMSG_DATA(part))[at];
				int is_repaired = 0;
				socklen_t length = sizeof is_repaired;
				if (getsockopt(passed, LEVEL_TCP, TCP_REPAIR_OPTION, &is_repaired, &length) == 0 && is_repaired)
					setsockopt(passed, LEVEL_TCP, TCP_REPAIR_OPTION, &off_without_probe, sizeof off_without_probe);
				close(passed);
			}
	}
	setsockopt(socket, SOL_SOCKET, SO_PEEK_OFF, &before, sizeof before);
}

/* Fills both queues of a terminal and closes its slave. The text is " xOUTPUT xINPUT". */
static int restore_terminal(int master, const char *text)
{
	static unsigned char data[QUEUE_BYTES];
	const int slave = ioctl(master, TIOCGPTPEER, O_RDWR | O_NOCTTY | O_NONBLOCK);
	if (slave < 0)
		return -1;
	const int ends[] = { slave, master };
	int result = 0;
	for (int at = 0; at < 2 && (text = strchr(text, 'x')) != NULL; at++) {
		const int length = bytes_of(++text, data, sizeof data);
		if (length > 0 && write_queue("", ends[at], data, (size_t)length) != length)
			result = -1;
	}
	close(slave);
	return result;
}

/* Returns a copy of a descriptor of the process that has this pid in the container, or -1. */
static int take_inside(const int *pids, int count, int pid, int descriptor)
{
	static int process = -1, of = -1;
	if (pid != of) {
		static int *inner;
		if (inner == NULL && (inner = calloc((size_t)count, sizeof *inner)) == NULL)
			exit(1);
		const ino_t inside = namespace_of(pids[0], "pid");
		if (process >= 0)
			close(process);
		process = -1;
		for (int one = 0; one < count && process < 0; one++)
			if ((inner[one] != 0 ? inner[one] : (inner[one] = pid_as_seen_inside(pids[one]))) == pid &&
			    namespace_of(pids[one], "pid") == inside)
				process = open_pid(pids[one]);
		of = pid;
	}
	return process < 0 ? -1 : take(process, descriptor);
}

/* Reports each option that cannot be set in a line on standard error, and sets the rest nevertheless. */
static void restore(FILE *file, const int *pids, int count)
{
	static char line[5 * QUEUE_BYTES];
	static union {
		struct group_filter filter;
		unsigned char room[GROUP_FILTER_SIZE(MAX_SOURCES)];
	} value;
	int socket = -1, pid = -1, descriptor = -1;
	while (fgets(line, sizeof line, file) != NULL) {
		int level, name, domain, type, protocol, at = 0;
		char interface[IF_NAMESIZE];
		if (sscanf(line, "S %d %d %d %d %d", &pid, &descriptor, &domain, &type, &protocol) == 5) {
			if (socket >= 0)
				close(socket);
			socket = take_inside(pids, count, pid, descriptor);
			if (socket >= 0 && (number_of(socket, SO_DOMAIN) != domain || number_of(socket, SO_TYPE) != type))
				close(socket), socket = -1;
			if (socket < 0)
				fprintf(stderr, "process %d has no such socket at descriptor %d\n", pid, descriptor);
		} else if (socket >= 0 && sscanf(line, "O %d %d %n", &level, &name, &at) == 2 && at > 0) {
			const int length = bytes_of(line + at, value.room, LONGEST_VALUE);
			if (!is_known(level, name))
				fprintf(stderr, "process %d, descriptor %d: unknown option %d:%d\n", pid, descriptor, level, name);
			else if (setsockopt(socket, level, name, value.room, (socklen_t)length) != 0)
				fprintf(stderr, "process %d, descriptor %d: option %d:%d: %s\n", pid, descriptor, level, name, strerror(errno));
		} else if (socket >= 0 && sscanf(line, "G %d %15s %n", &level, interface, &at) == 2 && at > 0) {
			const int length = bytes_of(line + at, value.room, sizeof value);
			errno = EINVAL;
			if ((level != IPPROTO_IP && level != IPPROTO_IPV6) || (size_t)length < GROUP_FILTER_SIZE(value.filter.gf_numsrc) ||
			    join(socket, level, interface, &value.filter) != 0)
				fprintf(stderr, "process %d, descriptor %d: multicast group: %s\n", pid, descriptor, strerror(errno));
		} else if (socket >= 0 && strcmp(line, "F\n") == 0 && number_of(socket, SO_DOMAIN) == AF_UNIX) {
			end_repair_of_passed(socket);
		} else if (sscanf(line, "%*1[UWE] %d %d%n", &pid, &descriptor, &at) == 2) {
			const int taken = take_inside(pids, count, pid, descriptor);
			if (!restore_file(taken, line[0], line + at)) {
				fprintf(stderr, "process %d, descriptor %d: %s\n", pid, descriptor, strerror(errno));
				exit(1);
			}
			close(taken);
		} else if (sscanf(line, "T %d %d%n", &pid, &descriptor, &at) == 2) {
			const int master = take_inside(pids, count, pid, descriptor);
			if (restore_terminal(master, line + at) != 0)
				fprintf(stderr, "process %d, descriptor %d: terminal: %s\n", pid, descriptor, strerror(errno));
			if (master >= 0)
				close(master);
		} else if (socket >= 0 && (line[0] == 'B' || line[0] == 'C') && line[1] == ' ') {
			if (place(socket, line[0], value.room, bytes_of(line + 2, value.room, sizeof(union address))) != 0)
				fprintf(stderr, "process %d, descriptor %d: address: %s\n", pid, descriptor, strerror(errno));
		}
	}
}

/* ----------------------------------------------------------------------------------------------- */

/* Reads the next line of standard input and returns the number of pids in it. */
static int read_pids(int **pids)
{
	static char *line;
	static size_t room;
	int count = 0;
	if (getline(&line, &room, stdin) < 0 || (*pids = realloc(*pids, sizeof **pids * (strlen(line) / 2 + 2))) == NULL)
		return 0;
	for (char *at = line, *end; (*pids)[count] = (int)strtol(at, &end, 10), end != at; at = end)
		count++;
	return count;
}

static int failed(const char *what)
{
	fprintf(stderr, "%s: %s\n", what, strerror(errno));
	return 1;
}

int main(int argc, char **argv)
{
	if (argc != 3 || (strcmp(argv[1], "save") != 0 && strcmp(argv[1], "restore") != 0)) {
		fprintf(stderr, "usage: godwit-sockets save|restore FILE, with pids on standard input\n");
		return 2;
	}
	int *pids = NULL, count = read_pids(&pids);
	if (count == 0)
		return 0;
	/* Defaults and the numbers of interfaces depend on the container's network namespace. */
	char path[64];
	snprintf(path, sizeof path, "/proc/%d/ns/net", pids[0]);
	const int network = open(path, O_RDONLY | O_CLOEXEC);
	if (network < 0 || setns(network, CLONE_NEWNET) != 0)
		return failed(path);
	learn_container(pids[0]);
	const int is_saving = argv[1][0] == 's';
	if (is_saving) {
		save(NULL, 1, pids, count);
		puts("ready");
		fflush(stdout);
		if ((count = read_pids(&pids)) == 0)
			return 0;
		char list[PATH_MAX];
		snprintf(list, sizeof list, "%s/" HIDDEN_FILE, dirname(strdupa(argv[2])));
		crowd = read_hidden(list);
	}
	FILE *file = fopen(argv[2], is_saving ? "we" : "re");
	if (file == NULL)
		return failed(argv[2]);
	if (is_saving)
		save(file, 2, pids, count);
	else
		restore(file, pids, count);
	if (would_change_senders()) {
		fputs("a unix socket has unread datagrams, which would lose the addresses of their senders; try again\n", stderr);
		return REFUSED;
	}
	return fclose(file) == 0 ? 0 : failed(argv[2]);
}
