/*
 * CRIU asks for the connections that the firewall tracks in the container's network namespace, and the agent has no use for its
 * answer. On a kernel without such tracking, the question makes it look for a module, twice, while the container is frozen.
 */
#define _GNU_SOURCE
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>

#include "shortcuts.h"

/* The socket whose conntrack request was dropped. Its next recvmsg() reports no connections. */
static int unasked = -1;

static int asks_for_tracked_connections(const struct msghdr *message)
{
	const struct sockaddr_nl *address = message->msg_name;
	if (address == NULL || message->msg_namelen != sizeof(*address) || address->nl_family != AF_NETLINK || message->msg_iovlen != 1 ||
	    message->msg_iov->iov_len < sizeof(struct nlmsghdr))
		return 0;
	const struct nlmsghdr *header = message->msg_iov->iov_base;
	int subsystem = header->nlmsg_type >> 8;
	return (header->nlmsg_flags & NLM_F_DUMP) == NLM_F_DUMP &&
	       (subsystem == NFNL_SUBSYS_CTNETLINK || subsystem == NFNL_SUBSYS_CTNETLINK_EXP);
}

int drops_question(int descriptor, const struct msghdr *message)
{
	int protocol;
	socklen_t size = sizeof(protocol);
	if (asks_for_tracked_connections(message) && is_on(CONNTRACK) &&
	    getsockopt(descriptor, SOL_SOCKET, SO_PROTOCOL, &protocol, &size) == 0 && protocol == NETLINK_NETFILTER) {
		unasked = descriptor;
		return 1;
	}
	return 0;
}

int was_question_dropped(int descriptor)
{
	if (descriptor != unasked)
		return 0;
	unasked = -1;
	return 1;
}
