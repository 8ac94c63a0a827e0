#pragma once

enum { LEVEL_SOCKET = 1, LEVEL_TCP = 6, LEVEL_UDP = 17, LEVEL_IPV6 = 41, LEVEL_PACKET = 263, LEVEL_NETLINK = 270 };

/*
 * Socket options by their numbers in Linux's own headers, because those of the C library lack the newest. A
 * kernel without an option reports that. They are set in this order. All other options are restored by CRIU
 * itself (criu/sockets.c, sk-inet.c, sk-tcp.c, sk-packet.c), cannot be read from the kernel, or are a state
 * and not a setting.
 */
enum when {
	ALWAYS,
	UNCONNECTED, /* not read from a connected TCP socket, whose value is the connection's own */
	LISTENING, /* read only from listening TCP sockets: others keep the connection's value when it has ended */
	LOCAL, /* CRIU restores it for sockets of the IP family */
};
static const struct option {
	int level, name;
	/* 0: the kernel tells the length; an option without a value has 0 bytes */
	int size;
	enum when when;
} options[] = {
	/* SOL_IP. Sockets of IPv6 have these options too, for IPv4. */
	{ 0, 1, 4, ALWAYS }, /* TOS */
	{ 0, 2, 4, ALWAYS }, /* TTL */
	{ 0, 4, 0, ALWAYS }, /* OPTIONS */
	{ 0, 6, 4, ALWAYS }, /* RECVOPTS */
	{ 0, 7, 4, ALWAYS }, /* RETOPTS */
	{ 0, 8, 4, ALWAYS }, /* PKTINFO */
	{ 0, 10, 4, ALWAYS }, /* MTU_DISCOVER */
	{ 0, 11, 4, ALWAYS }, /* RECVERR */
	{ 0, 12, 4, ALWAYS }, /* RECVTTL */
	{ 0, 13, 4, ALWAYS }, /* RECVTOS */
	{ 0, 18, 4, ALWAYS }, /* PASSSEC */
	{ 0, 19, 4, ALWAYS }, /* TRANSPARENT */
	{ 0, 20, 4, ALWAYS }, /* RECVORIGDSTADDR */
	{ 0, 21, 4, ALWAYS }, /* MINTTL */
	{ 0, 23, 4, ALWAYS }, /* CHECKSUM */
	{ 0, 24, 4, ALWAYS }, /* BIND_ADDRESS_NO_PORT */
	{ 0, 25, 4, ALWAYS }, /* RECVFRAGSIZE */
	{ 0, 26, 4, ALWAYS }, /* RECVERR_RFC4884 */
	{ 0, 32, 4, ALWAYS }, /* MULTICAST_IF, as an address; an interface set by number alone cannot be read */
	{ 0, 33, 4, UNCONNECTED }, /* MULTICAST_TTL */
	{ 0, 34, 4, ALWAYS }, /* MULTICAST_LOOP */
	{ 0, 49, 4, ALWAYS }, /* MULTICAST_ALL */
	{ 0, 50, 4, ALWAYS }, /* UNICAST_IF */
	{ 0, 51, 4, ALWAYS }, /* LOCAL_PORT_RANGE */
	{ LEVEL_IPV6, 2, 4, ALWAYS }, /* 2292PKTINFO */
	{ LEVEL_IPV6, 3, 4, ALWAYS }, /* 2292HOPOPTS */
	{ LEVEL_IPV6, 4, 4, ALWAYS }, /* 2292DSTOPTS */
	{ LEVEL_IPV6, 5, 4, ALWAYS }, /* 2292RTHDR */
	{ LEVEL_IPV6, 7, 4, ALWAYS }, /* CHECKSUM */
	{ LEVEL_IPV6, 8, 4, ALWAYS }, /* 2292HOPLIMIT */
	{ LEVEL_IPV6, 11, 4, ALWAYS }, /* FLOWINFO */
	{ LEVEL_IPV6, 16, 4, ALWAYS }, /* UNICAST_HOPS */
	{ LEVEL_IPV6, 17, 4, UNCONNECTED }, /* MULTICAST_IF */
	{ LEVEL_IPV6, 18, 4, UNCONNECTED }, /* MULTICAST_HOPS */
	{ LEVEL_IPV6, 19, 4, ALWAYS }, /* MULTICAST_LOOP */
	{ LEVEL_IPV6, 23, 4, ALWAYS }, /* MTU_DISCOVER */
	{ LEVEL_IPV6, 25, 4, ALWAYS }, /* RECVERR */
	{ LEVEL_IPV6, 29, 4, ALWAYS }, /* MULTICAST_ALL */
	{ LEVEL_IPV6, 30, 4, ALWAYS }, /* ROUTER_ALERT_ISOLATE */
	{ LEVEL_IPV6, 31, 4, ALWAYS }, /* RECVERR_RFC4884 */
	{ LEVEL_IPV6, 33, 4, ALWAYS }, /* FLOWINFO_SEND */
	{ LEVEL_IPV6, 51, 4, ALWAYS }, /* RECVHOPLIMIT */
	{ LEVEL_IPV6, 53, 4, ALWAYS }, /* RECVHOPOPTS */
	{ LEVEL_IPV6, 54, 0, ALWAYS }, /* HOPOPTS */
	{ LEVEL_IPV6, 55, 0, ALWAYS }, /* RTHDRDSTOPTS */
	{ LEVEL_IPV6, 56, 4, ALWAYS }, /* RECVRTHDR */
	{ LEVEL_IPV6, 57, 0, ALWAYS }, /* RTHDR */
	{ LEVEL_IPV6, 58, 4, ALWAYS }, /* RECVDSTOPTS */
	{ LEVEL_IPV6, 59, 0, ALWAYS }, /* DSTOPTS */
	{ LEVEL_IPV6, 60, 4, ALWAYS }, /* RECVPATHMTU */
	{ LEVEL_IPV6, 62, 4, ALWAYS }, /* DONTFRAG */
	{ LEVEL_IPV6, 66, 4, ALWAYS }, /* RECVTCLASS */
	{ LEVEL_IPV6, 67, 4, ALWAYS }, /* TCLASS */
	{ LEVEL_IPV6, 70, 4, ALWAYS }, /* AUTOFLOWLABEL */
	{ LEVEL_IPV6, 72, 4, ALWAYS }, /* ADDR_PREFERENCES */
	{ LEVEL_IPV6, 73, 4, ALWAYS }, /* MINHOPCOUNT */
	{ LEVEL_IPV6, 74, 4, ALWAYS }, /* RECVORIGDSTADDR */
	{ LEVEL_IPV6, 75, 4, ALWAYS }, /* TRANSPARENT */
	{ LEVEL_IPV6, 76, 4, ALWAYS }, /* UNICAST_IF */
	{ LEVEL_IPV6, 77, 4, ALWAYS }, /* RECVFRAGSIZE */
	{ LEVEL_TCP, 2, 4, LISTENING }, /* MAXSEG */
	{ LEVEL_TCP, 7, 4, ALWAYS }, /* SYNCNT */
	{ LEVEL_TCP, 8, 4, ALWAYS }, /* LINGER2 */
	{ LEVEL_TCP, 9, 4, ALWAYS }, /* DEFER_ACCEPT */
	{ LEVEL_TCP, 10, 4, UNCONNECTED }, /* WINDOW_CLAMP */
	{ LEVEL_TCP, 13, 16, ALWAYS }, /* CONGESTION */
	{ LEVEL_TCP, 16, 4, ALWAYS }, /* THIN_LINEAR_TIMEOUTS */
	{ LEVEL_TCP, 18, 4, ALWAYS }, /* USER_TIMEOUT */
	{ LEVEL_TCP, 23, 4, ALWAYS }, /* FASTOPEN */
	{ LEVEL_TCP, 25, 4, ALWAYS }, /* NOTSENT_LOWAT */
	{ LEVEL_TCP, 27, 4, ALWAYS }, /* SAVE_SYN */
	{ LEVEL_TCP, 30, 4, UNCONNECTED }, /* FASTOPEN_CONNECT */
	{ LEVEL_TCP, 34, 4, ALWAYS }, /* FASTOPEN_NO_COOKIE */
	{ LEVEL_TCP, 36, 4, ALWAYS }, /* INQ */
	{ LEVEL_TCP, 37, 4, ALWAYS }, /* TX_DELAY */
	{ LEVEL_TCP, 44, 4, ALWAYS }, /* RTO_MAX_MS */
	{ LEVEL_TCP, 45, 4, ALWAYS }, /* RTO_MIN_US */
	{ LEVEL_TCP, 46, 4, ALWAYS }, /* DELACK_MAX_US */
	{ LEVEL_UDP, 100, 4, ALWAYS }, /* ENCAP */
	{ LEVEL_UDP, 101, 4, ALWAYS }, /* NO_CHECK6_TX */
	{ LEVEL_UDP, 102, 4, ALWAYS }, /* NO_CHECK6_RX */
	{ LEVEL_UDP, 103, 4, ALWAYS }, /* SEGMENT */
	{ LEVEL_UDP, 104, 4, ALWAYS }, /* GRO */
	{ LEVEL_PACKET, 16, 4, ALWAYS }, /* TX_TIMESTAMP */
	{ LEVEL_PACKET, 19, 4, ALWAYS }, /* TX_HAS_OFF */
	{ LEVEL_PACKET, 20, 4, ALWAYS }, /* QDISC_BYPASS */
	{ LEVEL_PACKET, 23, 4, ALWAYS }, /* IGNORE_OUTGOING */
	{ LEVEL_NETLINK, 3, 4, ALWAYS }, /* PKTINFO */
	{ LEVEL_NETLINK, 4, 4, ALWAYS }, /* BROADCAST_ERROR */
	{ LEVEL_NETLINK, 5, 4, ALWAYS }, /* NO_ENOBUFS */
	{ LEVEL_NETLINK, 8, 4, ALWAYS }, /* LISTEN_ALL_NSID */
	{ LEVEL_NETLINK, 10, 4, ALWAYS }, /* CAP_ACK */
	{ LEVEL_NETLINK, 11, 4, ALWAYS }, /* EXT_ACK */
	{ LEVEL_NETLINK, 12, 4, ALWAYS }, /* GET_STRICT_CHK */
	/* SOL_SOCKET. The priority comes after the type of service, which changes it. */
	{ LEVEL_SOCKET, 2, 4, LOCAL }, /* REUSEADDR */
	{ LEVEL_SOCKET, 15, 4, LOCAL }, /* REUSEPORT */
	{ LEVEL_SOCKET, 1, 4, ALWAYS }, /* DEBUG */
	{ LEVEL_SOCKET, 12, 4, ALWAYS }, /* PRIORITY */
	{ LEVEL_SOCKET, 29, 4, ALWAYS }, /* TIMESTAMP; of these options, a later one replaces an earlier one */
	{ LEVEL_SOCKET, 35, 4, ALWAYS }, /* TIMESTAMPNS */
	{ LEVEL_SOCKET, 37, 4, ALWAYS }, /* TIMESTAMPING */
	{ LEVEL_SOCKET, 63, 4, ALWAYS }, /* TIMESTAMP_NEW */
	{ LEVEL_SOCKET, 64, 4, ALWAYS }, /* TIMESTAMPNS_NEW */
	{ LEVEL_SOCKET, 65, 4, ALWAYS }, /* TIMESTAMPING_NEW */
	{ LEVEL_SOCKET, 40, 4, ALWAYS }, /* RXQ_OVFL */
	{ LEVEL_SOCKET, 41, 4, ALWAYS }, /* WIFI_STATUS */
	{ LEVEL_SOCKET, 42, 4, ALWAYS }, /* PEEK_OFF */
	{ LEVEL_SOCKET, 43, 4, ALWAYS }, /* NOFCS */
	{ LEVEL_SOCKET, 44, 4, ALWAYS }, /* LOCK_FILTER */
	{ LEVEL_SOCKET, 45, 4, ALWAYS }, /* SELECT_ERR_QUEUE */
	{ LEVEL_SOCKET, 46, 4, ALWAYS }, /* BUSY_POLL */
	{ LEVEL_SOCKET, 47, 8, ALWAYS }, /* MAX_PACING_RATE */
	{ LEVEL_SOCKET, 60, 4, ALWAYS }, /* ZEROCOPY */
	{ LEVEL_SOCKET, 61, 8, ALWAYS }, /* TXTIME */
	{ LEVEL_SOCKET, 69, 4, ALWAYS }, /* PREFER_BUSY_POLL */
	{ LEVEL_SOCKET, 70, 4, ALWAYS }, /* BUSY_POLL_BUDGET */
	{ LEVEL_SOCKET, 73, 4, ALWAYS }, /* RESERVE_MEM */
	{ LEVEL_SOCKET, 74, 4, ALWAYS }, /* TXREHASH */
	{ LEVEL_SOCKET, 75, 4, ALWAYS }, /* RCVMARK */
	{ LEVEL_SOCKET, 76, 4, ALWAYS }, /* PASSPIDFD */
	{ LEVEL_SOCKET, 82, 4, ALWAYS }, /* RCVPRIORITY */
	{ LEVEL_SOCKET, 83, 4, ALWAYS }, /* PASSRIGHTS */
	{ LEVEL_SOCKET, 84, 4, ALWAYS }, /* INQ */
};
enum { OPTIONS = sizeof options / sizeof *options };
