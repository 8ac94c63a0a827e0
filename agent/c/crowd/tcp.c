#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <linux/sock_diag.h>
#include <linux/sockios.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "tcp.h"

#define REPAIR_OFF_WITHOUT_PROBE (-1)
/* Queues take more room in the kernel when they are filled in one go. */
#define AMPLE_BUFFER (1 << 30)

/* The options that CRIU restores. ../sockets/sockets.c handles the rarer ones, for CRIU's sockets and the crowd's alike. */
static const struct option {
	uint32_t level, name;
	socklen_t bytes;
} options[] = {
	{ SOL_IP, IP_FREEBIND, 4 },        { SOL_IP, IP_TOS, 4 },           { SOL_IP, IP_TTL, 4 },           { SOL_IPV6, IPV6_V6ONLY, 4 },
	{ SOL_IPV6, IPV6_RECVPKTINFO, 4 }, { SOL_TCP, TCP_NODELAY, 4 },     { SOL_TCP, TCP_CORK, 4 },        { SOL_TCP, TCP_KEEPIDLE, 4 },
	{ SOL_TCP, TCP_KEEPINTVL, 4 },     { SOL_TCP, TCP_KEEPCNT, 4 },     { SOL_SOCKET, SO_REUSEPORT, 4 }, { SOL_SOCKET, SO_RCVLOWAT, 4 },
	{ SOL_SOCKET, SO_SNDTIMEO, 16 },   { SOL_SOCKET, SO_RCVTIMEO, 16 }, { SOL_SOCKET, SO_DONTROUTE, 4 }, { SOL_SOCKET, SO_NO_CHECK, 4 },
	{ SOL_SOCKET, SO_BROADCAST, 4 },   { SOL_SOCKET, SO_KEEPALIVE, 4 }, { SOL_SOCKET, SO_OOBINLINE, 4 }, { SOL_SOCKET, SO_LINGER, 8 },
};
enum { OPTIONS = sizeof(options) / sizeof(*options) };

static int get(int socket, int level, int name, void *value, socklen_t bytes)
{
	return getsockopt(socket, level, name, value, &bytes) == 0;
}

static int set(int socket, int level, int name, int value)
{
	return setsockopt(socket, level, name, &value, sizeof(value)) == 0;
}

static int is(int socket, int name, int wanted)
{
	int value;
	return get(socket, SOL_SOCKET, name, &value, sizeof(value)) && value == wanted;
}

/* --- reading --- */

/* The default options of a new socket: [0] for IPv4, which lacks some, and [1] for IPv6. */
static struct set_option usual[2][OPTIONS];

static int read_option(int socket, const struct option *option, struct set_option *into)
{
	*into = (struct set_option){ option->level, option->name, "" };
	return get(socket, (int)option->level, (int)option->name, into->value, option->bytes);
}

void learn_usual_options(void)
{
	for (int is_six = 0; is_six < 2; is_six += 1) {
		const int fresh = socket(is_six ? AF_INET6 : AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
		for (int at = 0; at < OPTIONS; at += 1)
			if (!read_option(fresh, &options[at], &usual[is_six][at]))
				usual[is_six][at].name = 0;
		close(fresh);
	}
}

static int is_plain(int socket)
{
	char layer[16];
	socklen_t layer_bytes = sizeof(layer), filter_steps = 0;
	struct pollfd events = { socket, POLLRDHUP | POLLPRI, 0 };
	return is(socket, SO_PROTOCOL, IPPROTO_TCP) && poll(&events, 1, 0) == 0 && is(socket, SO_MARK, 0) && is(socket, SO_BINDTOIFINDEX, 0) &&
	       getsockopt(socket, SOL_SOCKET, SO_GET_FILTER, NULL, &filter_steps) == 0 && filter_steps == 0 &&
	       getsockopt(socket, SOL_TCP, TCP_ULP, layer, &layer_bytes) == 0 && layer_bytes == 0;
}

int read_traits(int socket, struct traits *traits)
{
	if (!is_plain(socket))
		return 0;
	const struct set_option *fresh = usual[is(socket, SO_DOMAIN, AF_INET6)];
	traits->options.used = 0;
	for (int at = 0; at < OPTIONS; at += 1) {
		struct set_option found;
		if (fresh[at].name == 0)
			continue;
		if (!read_option(socket, &options[at], &found))
			return 0;
		if (memcmp(&found, &fresh[at], sizeof(found)) != 0)
			append(&traits->options, &found, sizeof(found));
	}
	return get(socket, SOL_SOCKET, SO_REUSEADDR, &traits->reuses_address, 4) &&
	       get(socket, SOL_SOCKET, SO_BUF_LOCK, &traits->buffer_locks, 4);
}

static int read_sizes(int socket, struct connection *it)
{
	uint32_t memory[SK_MEMINFO_VARS];
	if (!get(socket, SOL_SOCKET, SO_MEMINFO, memory, sizeof(memory)))
		return 0;
	it->send_buffer = memory[SK_MEMINFO_SNDBUF];
	it->receive_buffer = memory[SK_MEMINFO_RCVBUF];
	if (memory[SK_MEMINFO_RMEM_ALLOC] == 0 && memory[SK_MEMINFO_WMEM_QUEUED] == 0)
		return 1;
	return ioctl(socket, SIOCINQ, &it->unread_bytes) == 0 && ioctl(socket, SIOCOUTQ, &it->unacknowledged_bytes) == 0 &&
	       ioctl(socket, SIOCOUTQNSD, &it->unsent_bytes) == 0;
}

static int read_queue(int socket, int queue, uint32_t *next, uint32_t bytes, struct bytes *following)
{
	if (!set(socket, SOL_TCP, TCP_REPAIR_QUEUE, queue) || !get(socket, SOL_TCP, TCP_QUEUE_SEQ, next, sizeof(*next)))
		return 0;
	return bytes == 0 || recv(socket, append(following, NULL, bytes), bytes, MSG_PEEK | MSG_DONTWAIT) == bytes;
}

static int read_in_repair(int socket, struct connection *it, struct bytes *following)
{
	return get(socket, SOL_TCP, TCP_MAXSEG, &it->segment_bytes, 4) && get(socket, SOL_TCP, TCP_TIMESTAMP, &it->timestamp, 4) &&
	       get(socket, SOL_TCP, TCP_REPAIR_WINDOW, it->window, sizeof(it->window)) &&
	       read_queue(socket, TCP_RECV_QUEUE, &it->next_received, it->unread_bytes, following) &&
	       read_queue(socket, TCP_SEND_QUEUE, &it->next_written, it->unacknowledged_bytes, following);
}

/* Leaving the repair mode forgets SO_REUSEADDR. */
static int end_repair(int socket, const struct connection *it, int how)
{
	return set(socket, SOL_TCP, TCP_REPAIR, how) && (!it->reuses_address || set(socket, SOL_SOCKET, SO_REUSEADDR, 1));
}

int read_connection(int socket, const struct traits *traits, int is_blocking, struct bytes *steps)
{
	struct connection it = { .is_blocking = (uint32_t)is_blocking,
		                     traits->reuses_address,
		                     .buffer_locks = traits->buffer_locks,
		                     .options = COUNT(traits->options, struct set_option) };
	struct tcp_info about;
	socklen_t own_bytes = sizeof(it.own), peer_bytes = sizeof(it.peer);
	const size_t step_at = steps->used, own_at = step_at + sizeof(struct step);
	if (!get(socket, SOL_TCP, TCP_INFO, &about, sizeof(about)) || about.tcpi_state != TCP_ESTABLISHED ||
	    getsockname(socket, &it.own.any, &own_bytes) != 0 || getpeername(socket, &it.peer.any, &peer_bytes) != 0 ||
	    (it.own.any.sa_family == AF_INET6 && it.own.six.sin6_scope_id != 0))
		return 0;
	it.negotiated = about.tcpi_options;
	it.send_scale = about.tcpi_snd_wscale;
	it.receive_scale = about.tcpi_rcv_wscale;
	append(steps, NULL, sizeof(struct step) + sizeof(it));
	append(steps, traits->options.data, traits->options.used);
	if (!read_sizes(socket, &it) || !set(socket, SOL_TCP, TCP_REPAIR, 1))
		return 0;
	const int is_read = read_in_repair(socket, &it, steps);
	append(steps, NULL, PADDED(steps->used) - steps->used);
	*(struct step *)(steps->data + step_at) = (struct step){ .kind = STEP_CONNECTION, .bytes = (uint32_t)(steps->used - step_at) };
	memcpy(steps->data + own_at, &it, sizeof(it));
	return end_repair(socket, &it, REPAIR_OFF_WITHOUT_PROBE) && is_read;
}

/* --- making --- */

static const char *unread_of(const struct connection *it)
{
	return (const char *)(it + 1) + it->options * sizeof(struct set_option);
}

int is_whole_connection(const struct step *step)
{
	const struct connection *it = (const void *)(step + 1);
	const size_t fixed = sizeof(*step) + sizeof(*it);
	return step->bytes >= fixed && it->unsent_bytes <= it->unacknowledged_bytes &&
	       fixed + it->options * sizeof(struct set_option) + it->unread_bytes + it->unacknowledged_bytes <= step->bytes &&
	       (it->own.any.sa_family == AF_INET || it->own.any.sa_family == AF_INET6);
}

/* Sets only known options, because the list comes from another host and this runs as root. */
static int set_options(int socket, const struct connection *it)
{
	for (const struct set_option *one = (const void *)(it + 1); (const char *)one < unread_of(it); one += 1) {
		const struct option *known = options;
		while (known < options + OPTIONS && (known->level != one->level || known->name != one->name))
			known += 1;
		errno = ENOPROTOOPT;
		if (known == options + OPTIONS || setsockopt(socket, (int)one->level, (int)one->name, one->value, known->bytes) != 0)
			return 0;
	}
	return 1;
}

/* The kernel doubles the sizes that it is given. */
static int set_buffers(int socket, uint32_t send_bytes, uint32_t receive_bytes)
{
	return set(socket, SOL_SOCKET, SO_SNDBUFFORCE, (int)(send_bytes / 2)) &&
	       set(socket, SOL_SOCKET, SO_RCVBUFFORCE, (int)(receive_bytes / 2));
}

static int set_own_buffers(int socket, const struct connection *it)
{
	return set_buffers(socket, it->send_buffer, it->receive_buffer) && set(socket, SOL_SOCKET, SO_BUF_LOCK, (int)it->buffer_locks);
}

static int has_data(const struct connection *it)
{
	return it->unread_bytes > 0 || it->unacknowledged_bytes > 0;
}

static int send_all(int socket, const char *data, size_t bytes)
{
	for (ssize_t sent; bytes > 0; data += sent, bytes -= (size_t)sent)
		if ((sent = send(socket, data, bytes < 32768 ? bytes : 32768, MSG_DONTWAIT | MSG_NOSIGNAL)) <= 0)
			return 0;
	return 1;
}

static int fill_queue(int socket, int queue, const char *data, size_t bytes)
{
	return bytes == 0 || (set(socket, SOL_TCP, TCP_REPAIR_QUEUE, queue) && send_all(socket, data, bytes));
}

static int begin_queue(int socket, int queue, uint32_t first)
{
	return set(socket, SOL_TCP, TCP_REPAIR_QUEUE, queue) && set(socket, SOL_TCP, TCP_QUEUE_SEQ, (int)first);
}

static int set_negotiated(int socket, const struct connection *it)
{
	struct tcp_repair_opt all[4] = { { TCPOPT_MAXSEG, it->segment_bytes } };
	socklen_t count = 1;
	if (it->negotiated & TCPI_OPT_SACK)
		all[count++] = (struct tcp_repair_opt){ TCPOPT_SACK_PERMITTED, 0 };
	if (it->negotiated & TCPI_OPT_WSCALE)
		all[count++] = (struct tcp_repair_opt){ TCPOPT_WINDOW, it->send_scale | it->receive_scale << 16 };
	if (it->negotiated & TCPI_OPT_TIMESTAMPS)
		all[count++] = (struct tcp_repair_opt){ TCPOPT_TIMESTAMP, 0 };
	return setsockopt(socket, SOL_TCP, TCP_REPAIR_OPTIONS, all, count * sizeof(*all)) == 0 &&
	       ((it->negotiated & TCPI_OPT_TIMESTAMPS) == 0 || set(socket, SOL_TCP, TCP_TIMESTAMP, (int)it->timestamp));
}

/*
 * The send buffer stays ample for the bytes that were not sent yet. The receive buffer must not: the first segment would
 * offer the peer a window of that size, which TCP cannot take back.
 */
static int fill_queues(int socket, const struct connection *it)
{
	return set_buffers(socket, AMPLE_BUFFER, AMPLE_BUFFER) && fill_queue(socket, TCP_RECV_QUEUE, unread_of(it), it->unread_bytes) &&
	       fill_queue(socket, TCP_SEND_QUEUE, unread_of(it) + it->unread_bytes, it->unacknowledged_bytes - it->unsent_bytes) &&
	       set_buffers(socket, AMPLE_BUFFER, it->receive_buffer);
}

/* The buffers come before connect(), which derives the largest window from them. */
int make_connection(const struct connection *it)
{
	const int made = socket(it->own.any.sa_family, SOCK_STREAM | (it->is_blocking ? 0 : SOCK_NONBLOCK), IPPROTO_TCP);
	const int is_made = made >= 0 && set_options(made, it) && set(made, SOL_TCP, TCP_REPAIR, 1) && set_own_buffers(made, it) &&
	                    begin_queue(made, TCP_RECV_QUEUE, it->next_received - it->unread_bytes) &&
	                    begin_queue(made, TCP_SEND_QUEUE, it->next_written - it->unacknowledged_bytes) &&
	                    bind(made, &it->own.any, sizeof(it->own)) == 0 && connect(made, &it->peer.any, sizeof(it->peer)) == 0 &&
	                    set_negotiated(made, it) && (!has_data(it) || fill_queues(made, it)) &&
	                    setsockopt(made, SOL_TCP, TCP_REPAIR_WINDOW, it->window, sizeof(it->window)) == 0;
	return is_made ? made : -1;
}

int open_connection(int socket, const struct connection *it)
{
	const char *unsent = unread_of(it) + it->unread_bytes + it->unacknowledged_bytes - it->unsent_bytes;
	/* A probe asks the peer for its window, which matters only if there is something to send. */
	return end_repair(socket, it, it->unacknowledged_bytes > 0 ? 0 : REPAIR_OFF_WITHOUT_PROBE) &&
	       send_all(socket, unsent, it->unsent_bytes) && (!has_data(it) || set_own_buffers(socket, it));
}
