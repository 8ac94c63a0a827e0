/* Lets CRIU 4.1 dump on kernels that are newer than it. Neither correction changes what a dump says. */
#define _GNU_SOURCE
#include <errno.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

struct question {
	struct nlmsghdr head;
	struct inet_diag_req_v2 request;
};

/* CRIU lists UDP-Lite sockets, which newer kernels lack. This asks for UDP sockets in no state, of which there are none. */
ssize_t sendmsg(int socket, const struct msghdr *message, int flags)
{
	const struct sockaddr *to = message->msg_name;
	if (!to || to->sa_family != AF_NETLINK || message->msg_iovlen != 1 || message->msg_iov->iov_len < sizeof(struct question))
		return syscall(SYS_sendmsg, socket, message, flags);
	struct question *question = message->msg_iov->iov_base, before = *question;
	if (question->head.nlmsg_type == SOCK_DIAG_BY_FAMILY && question->request.sdiag_protocol == IPPROTO_UDPLITE) {
		question->request.sdiag_protocol = IPPROTO_UDP;
		question->request.idiag_states = 0;
	}
	ssize_t sent = syscall(SYS_sendmsg, socket, message, flags);
	*question = before;
	return sent;
}

/* Since Linux 6.16, internet sockets refuse these two options, which never had an effect on them. */
int getsockopt(int socket, int level, int name, void *value, socklen_t *length)
{
	int result = syscall(SYS_getsockopt, socket, level, name, value, length);
	if (result == 0 || errno != EOPNOTSUPP || level != SOL_SOCKET || (name != SO_PASSCRED && name != SO_PASSSEC))
		return result;
	*(int *)value = 0;
	return 0;
}
