#define _GNU_SOURCE
#include "senders.h"

#include <sys/socket.h>
#include <sys/un.h>

#include "../bytes.h"

/* A socket that is shut down seems to have empty datagrams for ever. */
#define MAX_DATAGRAMS 4096

/* The addresses are zero-padded, so an unnamed socket's path is all zeros. */
struct route {
	struct sockaddr_un from, to;
};
static struct bytes connections, datagrams;
static const struct sockaddr_un nameless;

static int is_same(const struct sockaddr_un *one, const struct sockaddr_un *other)
{
	return memcmp(one->sun_path, other->sun_path, sizeof(one->sun_path)) == 0;
}

#define ADDRESS(of) (struct sockaddr *)&(of), (socklen_t[]){ sizeof(of) }

static void note_queue(int socket, struct sockaddr_un own)
{
	static char data[1 << 16];
	int before = -1;
	getsockopt(socket, SOL_SOCKET, SO_PEEK_OFF, &before, &(socklen_t){ sizeof(before) });
	setsockopt(socket, SOL_SOCKET, SO_PEEK_OFF, &(int){ 0 }, sizeof(int));
	for (int count = 0; count < MAX_DATAGRAMS; count += 1) {
		struct route route = { .to = own };
		const ssize_t bytes = recvfrom(socket, data, sizeof(data), MSG_PEEK | MSG_DONTWAIT, ADDRESS(route.from));
		if (bytes < 0)
			break;
		if (bytes > 0)
			append(&datagrams, &route, sizeof(route));
	}
	setsockopt(socket, SOL_SOCKET, SO_PEEK_OFF, &before, sizeof(before));
}

void note_senders(int socket)
{
	struct route route = { 0 };
	getsockname(socket, ADDRESS(route.from));
	if (getpeername(socket, ADDRESS(route.to)) == 0)
		append(&connections, &route, sizeof(route));
	if (!is_same(&route.from, &nameless))
		note_queue(socket, route.from);
}

static int keeps_sender(const struct route *datagram)
{
	int has_client = 0;
	EACH(const struct route, connection, connections) {
		if (!is_same(&connection->to, &datagram->to))
			continue;
		if (!is_same(&connection->from, &datagram->from))
			return 0;
		has_client = 1;
	}
	return has_client || is_same(&datagram->from, &nameless);
}

int would_change_senders(void)
{
	EACH(const struct route, datagram, datagrams)
		if (!keeps_sender(datagram))
			return 1;
	return 0;
}
