/*
 * The porter is the privileged helper of the container's tasks. It creates the connections while CRIU restores the rest. It then
 * enters the container's pid namespace, hands the tasks their connections and page files, and chooses the ids of new tasks.
 * It is gone before anything of the container runs.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <linux/sched.h>
#include <sched.h>
#include <stdio.h>
#include <sys/fsuid.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../../../crowd/inside/jobs.h"
#include "../library.h"
#include "../../../crowd/tcp.h"
#include "../../../crowd/workers.h"

#define CONNECTIONS ((const struct connection **)arrival.connections.data)
#define CONNECTION_COUNT COUNT(arrival.connections, void *)

static pid_t porter;
/* This process's end of the socket pair between CRIU and the porter. Each message is an int. */
static int control;

union passed {
	struct cmsghdr head;
	char room[CMSG_SPACE(2 * MAX_PASSED * sizeof(int))];
};

static int send_number(int socket, int number, const int *descriptors, size_t count)
{
	union passed passed = { .head = { CMSG_LEN(count * sizeof(int)), SOL_SOCKET, SCM_RIGHTS } };
	struct msghdr message = { .msg_iov = &(struct iovec){ &number, sizeof(number) }, .msg_iovlen = 1 };
	if (count > 0) {
		memcpy(CMSG_DATA(&passed.head), descriptors, count * sizeof(int));
		message.msg_control = &passed;
		message.msg_controllen = CMSG_SPACE(count * sizeof(int));
	}
	return sendmsg(socket, &message, MSG_NOSIGNAL) > 0;
}

/* Returns the descriptor that has come with the number, or else the number, or -1 at the end. */
static int receive(void)
{
	union passed passed;
	int number;
	struct msghdr message = {
		.msg_iov = &(struct iovec){ &number, sizeof(number) }, .msg_iovlen = 1, .msg_control = &passed, .msg_controllen = sizeof(passed)
	};
	if (TEMP_FAILURE_RETRY(syscall(SYS_recvmsg, control, &message, 0)) <= 0)
		return -1;
	if (message.msg_controllen > 0)
		memcpy(&number, CMSG_DATA(&passed.head), sizeof(number));
	return number;
}

/* --- the porter's side --- */

static int *sockets;
static int first_error;

static void make_one(size_t at)
{
	if ((sockets[at] = make_connection(CONNECTIONS[at])) < 0)
		first_error = errno;
}

static void open_one(size_t at)
{
	if (sockets[at] >= 0 && !open_connection(sockets[at], CONNECTIONS[at]))
		first_error = errno;
}

static int answer(int channel, const struct request *request, int last_id)
{
	static size_t connections, siblings;
	int passed[2 * MAX_PASSED], count = 0, error = 0;
	char id[16];
	if (request->id < 0 || request->connections < 0 || request->connections > MAX_PASSED ||
	    (size_t)request->connections > CONNECTION_COUNT - connections ||
	    (request->is_sibling && siblings == COUNT(arrival.files, struct sibling_files)))
		return send_number(channel, EPROTO, NULL, 0);
	while (count < request->connections)
		passed[count++] = sockets[connections++];
	const struct sibling_files *files = request->is_sibling ? (const struct sibling_files *)arrival.files.data + siblings++ : NULL;
	for (uint32_t at = 0; files != NULL && at < files->count; at += 1)
		if ((passed[count++] = open(files->names[at], O_RDONLY)) < 0)
			error = errno;
	if (request->id != 0 && pwrite(last_id, id, (size_t)snprintf(id, sizeof(id), "%d", request->id - 1), 0) < 0)
		error = errno;
	const int is_sent = send_number(channel, error, passed, error == 0 ? (size_t)count : 0);
	while (count > 0)
		close(passed[--count]);
	return is_sent;
}

/* ns_last_pid applies to the pid namespace of the process that writes it. */
static void serve(void)
{
	const int last_id = open("/proc/sys/kernel/ns_last_pid", O_RDWR);
	for (int channel; (channel = receive()) >= 0; close(channel))
		for (struct request request; read(channel, &request, sizeof(request)) == sizeof(request) && answer(channel, &request, last_id);)
			continue;
}

static int is_wanted(pid_t id)
{
	EACH(const int32_t, wanted, arrival.ids)
		if (*wanted == id)
			return 1;
	return 0;
}

static long fork_inside(pid_t init)
{
	pid_t id = 1;
	struct clone_args arguments = { .exit_signal = SIGCHLD, .set_tid = (uintptr_t)&id, .set_tid_size = 1 };
	if (setns((int)syscall(SYS_pidfd_open, init, 0), CLONE_NEWPID) != 0)
		return -1;
	for (;;) {
		const long child = is_wanted(++id) ? (errno = EEXIST, -1) : syscall(SYS_clone3, &arguments, sizeof(arguments));
		if (child >= 0 || errno != EEXIST)
			return child;
	}
}

/* Sockets belong to the container's root, as those do that CRIU makes. */
static int prepare_for_sockets(void)
{
	const int namespace = open(ENTRY(restore)->text, O_RDONLY);
	const uid_t root = (uid_t)ENTRY(restore)->root_id;
	setfsuid(root);
	setfsgid(root);
	/* Once there are threads, the kernel takes milliseconds each time that it enlarges the table of descriptors. */
	close(fcntl(namespace, F_DUPFD, (int)CONNECTION_COUNT + 64));
	return setns(namespace, CLONE_NEWNET) == 0;
}

/* CRIU treats any child's exit as a failed restore, so the porter reports an error only when it is asked. */
__attribute__((noreturn)) static void be_porter(void)
{
	prctl(PR_SET_PDEATHSIG, SIGKILL);
	signal(SIGCHLD, SIG_DFL);
	sockets = calloc(CONNECTION_COUNT + 1, sizeof(*sockets));
	if (CONNECTION_COUNT > 0 && !prepare_for_sockets())
		first_error = errno;
	const size_t count = first_error == 0 ? CONNECTION_COUNT : 0;
	if (count > 0)
		for_each(count, make_one);
	if (receive() == 0 && count > 0)
		for_each(count, open_one);
	setfsuid(0);
	setfsgid(0);
	const pid_t init = receive();
	const long child = init > 0 && first_error == 0 ? fork_inside(init) : -1;
	if (child == 0) {
		send_number(control, 0, NULL, 0);
		serve();
	} else if (child < 0) {
		send_number(control, first_error != 0 ? first_error : errno, NULL, 0);
	} else {
		/* Drop these copies, so that a connection closes when the container's process closes it. */
		close_range(0, ~0U, 0);
		waitpid((pid_t)child, NULL, 0);
	}
	_exit(0);
}

/* --- CRIU's side --- */

void start_porter(void)
{
	int ends[2];
	if (syscall(SYS_socketpair, AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0 || (porter = fork()) < 0)
		give_up("cannot start a process: %s", strerror(errno));
	control = ends[porter == 0];
	close(ends[porter != 0]);
	if (porter != 0)
		return;
	/* Close CRIU's other descriptors, because the agent and the shim wait for EOF on them. */
	dup2(control, 3);
	control = 3;
	close_range(4, ~0U, 0);
	be_porter();
}

void let_porter_open_connections(void)
{
	send_number(control, 0, NULL, 0);
}

void send_porter_inside(pid_t init)
{
	const int error = send_number(control, init, NULL, 0) ? receive() : -1;
	if (error != 0)
		give_up("cannot make its connections, or enter it: %s", strerror(error < 0 ? ESRCH : error));
}

void pass_channel_to_porter(int channel)
{
	/* Check the descriptor: the container's process has chosen it, and the porter reads and writes it as root. */
	int type = 0;
	if (getsockopt(channel, SOL_SOCKET, SO_TYPE, &type, &(socklen_t){ sizeof(type) }) != 0 || type != SOCK_SEQPACKET)
		give_up("a process has not opened a socket for its crowd");
	if (!send_number(control, 0, &channel, 1))
		give_up("cannot pass a descriptor: %s", strerror(errno));
	close(channel);
}

void dismiss_porter(void)
{
	shutdown(control, SHUT_RDWR);
	waitpid(porter, NULL, 0);
}
