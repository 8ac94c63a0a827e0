/* Sockets, with their options, owners and queues. */
#include "holder.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>

/* Those that a kind of socket lacks fail, and must fail afterwards too. */
static const struct {
	int level, name, value;
} OPTIONS[] = {
	{ SOL_SOCKET, SO_KEEPALIVE, 1 },
	{ SOL_SOCKET, SO_PRIORITY, 3 },
	{ SOL_SOCKET, SO_BROADCAST, 1 },
	{ SOL_SOCKET, SO_OOBINLINE, 1 },
	{ SOL_SOCKET, SO_TIMESTAMP, 1 },
	{ SOL_SOCKET, SO_REUSEADDR, 1 },
	{ SOL_SOCKET, SO_RCVLOWAT, 2 },
	{ SOL_SOCKET, SO_ZEROCOPY, 1 },
	{ SOL_SOCKET, SO_RXQ_OVFL, 1 },
	{ SOL_SOCKET, SO_MAX_PACING_RATE, 1 << 28 },
	{ SOL_IP, IP_TOS, 16 },
	{ SOL_IP, IP_TTL, 9 },
	{ SOL_IP, IP_PKTINFO, 1 },
	{ SOL_IP, IP_RECVERR, 1 },
	{ SOL_IP, IP_MINTTL, 2 },
	{ SOL_IP, IP_MTU_DISCOVER, 0 },
	{ SOL_IP, IP_FREEBIND, 1 },
	{ SOL_TCP, TCP_NODELAY, 1 },
	{ SOL_TCP, TCP_KEEPIDLE, 77 },
	{ SOL_TCP, TCP_KEEPCNT, 4 },
	{ SOL_TCP, TCP_USER_TIMEOUT, 900000 },
	{ SOL_TCP, TCP_NOTSENT_LOWAT, 9000 },
	{ SOL_TCP, TCP_LINGER2, 9 },
	{ SOL_UDP, UDP_GRO, 1 },
	{ SOL_UDP, UDP_SEGMENT, 1200 },
};
enum { OPTION_COUNT = sizeof(OPTIONS) / sizeof(*OPTIONS), MAX_SOCKETS = 100 };

static int varied[MAX_SOCKETS][1 + OPTION_COUNT], varied_count;

static int option_of(int descriptor, int at)
{
	int value = -1;
	getsockopt(descriptor, OPTIONS[at].level, OPTIONS[at].name, &value, &(socklen_t){ sizeof(value) });
	return value;
}

static void vary(int descriptor)
{
	int *values = varied[varied_count++];
	values[OPTION_COUNT] = descriptor;
	for (int at = 0; at < OPTION_COUNT; at += 1)
		if (below(6) == 0)
			setsockopt(descriptor, OPTIONS[at].level, OPTIONS[at].name, &OPTIONS[at].value, sizeof(int));
	for (int at = 0; at < OPTION_COUNT; at += 1)
		values[at] = option_of(descriptor, at);
}

static void hold_varied(void)
{
	struct stat about;
	char words[64];
	hold();
	for (int(*values)[1 + OPTION_COUNT] = varied; values < varied + varied_count; values += 1) {
		MUST(fstat((*values)[OPTION_COUNT], &about) == 0 && about.st_uid == getuid());
		for (int at = 0; at < OPTION_COUNT; at += 1)
			if (option_of((*values)[OPTION_COUNT], at) != (*values)[at] &&
			    sprintf(words, "option %d of level %d", OPTIONS[at].name, OPTIONS[at].level))
				wrong(words, __LINE__);
	}
}

/* Each process has an address of its own. Only sockets of one user can share a port. */
static int bound(int type, struct sockaddr_in *address)
{
	const int descriptor = socket(AF_INET, type, 0);
	*address = (struct sockaddr_in){ AF_INET, htons(4000), .sin_addr = { htonl(INADDR_LOOPBACK + getpid()) } };
	MUST(setsockopt(descriptor, SOL_SOCKET, SO_REUSEPORT, &(int){ 1 }, sizeof(int)) == 0);
	MUST(bind(descriptor, address, sizeof(*address)) == 0 && (type == SOCK_DGRAM || listen(descriptor, 9) == 0));
	return descriptor;
}

static int receives(int descriptor, int number)
{
	int found;
	return recv(descriptor, &found, sizeof(found), MSG_WAITALL) == sizeof(found) && found == number;
}

/* Many connections are a crowd. */
KIND(connections)
{
	struct sockaddr_in address;
	const int listener = bound(SOCK_STREAM, &address), count = below(3) ? 2 : 40;
	int clients[count], servers[count];
	for (int at = 0; at < count; at += 1) {
		MUST(connect(clients[at] = socket(AF_INET, SOCK_STREAM, 0), &address, sizeof(address)) == 0);
		MUST((servers[at] = accept(listener, NULL, NULL)) > 0 && write(clients[at], &at, sizeof(at)) > 0);
		vary(clients[at]), vary(servers[at]);
	}
	MUST(shutdown(clients[0], SHUT_WR) == 0);
	vary(listener);
	hold_varied();
	for (int at = 0; at < count; at += 1)
		MUST(receives(servers[at], at) && write(servers[at], &at, sizeof(at)) > 0 && receives(clients[at], at));
	MUST(read(servers[0], &address, 1) == 0 && bound(SOCK_STREAM, &address) > 0);
}

KIND(datagrams)
{
	struct sockaddr_in address;
	const int server = bound(SOCK_DGRAM, &address), client = socket(AF_INET, SOCK_DGRAM, 0);
	MUST(connect(client, &address, sizeof(address)) == 0);
	vary(server), vary(client);
	hold_varied();
	MUST(write(client, &server, sizeof(server)) > 0 && receives(server, server) && bound(SOCK_DGRAM, &address) > 0);
}

KIND(named_sockets)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	const int type = below(2) ? SOCK_STREAM : SOCK_SEQPACKET, is_abstract = (int)below(2);
	const int listener = socket(AF_UNIX, type, 0), early = socket(AF_UNIX, type, 0), late = socket(AF_UNIX, type, 0);
	struct stat about;
	sprintf(address.sun_path + is_abstract, "%s%s", below(2) ? "/work/" : "", own_name("socket"));
	MUST(bind(listener, &address, sizeof(address)) == 0 && listen(listener, 5) == 0 && connect(early, &address, sizeof(address)) == 0);
	const int server = accept(listener, NULL, NULL);
	MUST(write(early, &early, sizeof(early)) > 0 && (is_abstract || chmod(address.sun_path, 0620) == 0));
	vary(listener), vary(early), vary(late);
	hold_varied();
	MUST(receives(server, early) && connect(late, &address, sizeof(address)) == 0 && accept(listener, NULL, NULL) > 0);
	MUST(is_abstract || (stat(address.sun_path, &about) == 0 && about.st_uid == getuid() && (about.st_mode & 0777) == 0620));
}

/* The file is open only in the socket's queue. */
KIND(sent_descriptors)
{
	int ends[2];
	struct {
		size_t length;
		int level, type, file;
	} rights = { CMSG_LEN(sizeof(int)), SOL_SOCKET, SCM_RIGHTS, own_file("sent") };
	struct msghdr message = {
		.msg_iov = &(struct iovec){ &(char){ 0 }, 1 }, .msg_iovlen = 1, .msg_control = &rights, .msg_controllen = sizeof(rights)
	};
	MUST(socketpair(AF_UNIX, below(2) ? SOCK_STREAM : SOCK_DGRAM, 0, ends) == 0 && lseek(rights.file, 77, SEEK_SET) == 77);
	MUST(sendmsg(ends[0], &message, 0) == 1 && close(rights.file) == 0);
	hold();
	MUST(recvmsg(ends[1], &message, MSG_DONTWAIT) == 1 && lseek(rights.file, 0, SEEK_CUR) == 77);
}
