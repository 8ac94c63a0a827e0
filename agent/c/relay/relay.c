/*
 * Connects a container's command with a client, such as `godwit run -it`.
 *
 *   relay serve MODES COMMAND...   is the container's first process. MODES has the letters t (give the command a
 *                                  terminal), i (keep its input open) and a (start it when a client has come).
 *   relay connect                  is run by `exec`, and copies between its own input and output and the first.
 *
 * The terminal, the pipes and the output that the client has not confirmed are all inside the container, so they move
 * with it. Only the connection ends in a move. The client then makes another, and both sides continue from the offsets
 * that they have reached. All output also goes to the container's log.
 *
 * services/cli/attach/relay-protocol.ts is the other side, and describes the frames.
 */
#define _GNU_SOURCE
#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { HEADER = 5, CHUNK = 32 * 1024, INPUT_WINDOW = 256 * 1024, OUTPUT_WINDOW = 1024 * 1024, LARGEST_PIPE = 1024 * 1024 };
/* A client may be away for this many seconds. They are counted in ticks, because the clock runs on during a freeze. */
enum { PATIENCE_TICKS = 30, TICK_MS = 1000 };
enum { FAILED = 125, NOT_EXECUTABLE = 126, NOT_FOUND = 127 };

static const struct sockaddr_un ADDRESS = { .sun_family = AF_UNIX, .sun_path = "\0godwit-relay" };

static bool has_terminal, has_input;
static char **command;
static pid_t child;
static int exit_code = -1;
/* With a terminal, the input and the first output are its master. */
static int input = -1, outputs[2] = { -1, -1 }, slave = -1;
static int listener, client = -1, signals;
static bool is_greeted;

/* The id of the client for which output is kept, or 0. It stays while that client reconnects. */
static uint64_t session;
/* The first client is awaited, or has not left yet. The command's input ends with that client. */
static bool is_owned;
static int absent_ticks;

/* These frames are for the client, which has confirmed everything before `out_offset`. */
static uint8_t out[OUTPUT_WINDOW];
static size_t out_used, out_sent;
static uint64_t out_offset;
/* This input is for the command, which has taken everything before `in_offset`. */
static uint8_t in[INPUT_WINDOW];
static size_t in_used;
static uint64_t in_offset, in_told;
static bool in_ends;
/* These bytes from the client are not a whole frame yet. */
static uint8_t frames[2 * CHUNK];
static size_t frames_used;

static _Noreturn void fail(const char *what)
{
	dprintf(2, "godwit: the relay could not %s: %s\n", what, strerror(errno));
	_exit(FAILED);
}

static bool write_all(int to, const uint8_t *data, size_t size)
{
	while (size > 0) {
		ssize_t written = write(to, data, size);
		if (written < 0 && errno != EINTR)
			return false;
		if (written > 0)
			data += written, size -= written;
	}
	return true;
}

static uint64_t number_at(const uint8_t *bytes, size_t size)
{
	uint64_t number = 0;
	while (size-- > 0)
		number = number << 8 | *bytes++;
	return number;
}

static bool must_wait(ssize_t result)
{
	return result < 0 && (errno == EAGAIN || errno == EINTR);
}

static void shut(int *descriptor)
{
	if (*descriptor >= 0)
		close(*descriptor);
	*descriptor = -1;
}

static bool has_room(void)
{
	return out_used + HEADER + CHUNK <= sizeof out;
}

static void queue(char kind, const void *data, uint32_t size)
{
	if (session == 0)
		return;
	uint32_t length = htobe32(size);
	out[out_used] = kind;
	memcpy(out + out_used + 1, &length, sizeof length);
	memcpy(out + out_used + HEADER, data, size);
	out_used += HEADER + size;
}

static void open_terminal(void)
{
	int unlocked = 0;
	outputs[0] = open("/dev/ptmx", O_RDWR | O_NOCTTY | O_CLOEXEC | O_NONBLOCK);
	if (outputs[0] < 0 || ioctl(outputs[0], TIOCSPTLCK, &unlocked) < 0)
		fail("open a terminal");
	// The slave stays open here too. Otherwise the master would hang up whenever the command closes and reopens it.
	slave = ioctl(outputs[0], TIOCGPTPEER, O_RDWR | O_NOCTTY | O_CLOEXEC);
	if (slave < 0)
		fail("open a terminal");
	ioctl(slave, TIOCSWINSZ, &(struct winsize){ .ws_row = 24, .ws_col = 80 });
	if (has_input)
		input = fcntl(outputs[0], F_DUPFD_CLOEXEC, 3);
}

static void start_command(void)
{
	int theirs[3] = { slave, slave, slave };
	for (int stream = 0; stream < 3 && !has_terminal; stream++) {
		int ends[2];
		if (pipe2(ends, O_CLOEXEC) < 0)
			fail("make a pipe");
		int *ours = stream == 0 ? &input : &outputs[stream - 1];
		theirs[stream] = ends[stream != 0], *ours = ends[stream == 0];
		fcntl(*ours, F_SETFL, O_NONBLOCK);
	}
	if ((child = fork()) < 0)
		fail("start the command");
	if (child == 0) {
		sigset_t none;
		sigemptyset(&none);
		sigprocmask(SIG_SETMASK, &none, NULL);
		setsid();
		if (has_terminal)
			ioctl(slave, TIOCSCTTY, 0);
		for (int stream = 0; stream < 3; stream++)
			dup2(theirs[stream], stream);
		execvp(command[0], command);
		int code = errno == ENOENT ? NOT_FOUND : NOT_EXECUTABLE;
		dprintf(2, "godwit: cannot run %s: %s\n", command[0], strerror(errno));
		_exit(code);
	}
	for (int stream = 0; stream < 3 && !has_terminal; stream++)
		close(theirs[stream]);
	if (!has_input)
		shut(&input);
}

static void drop_client(void)
{
	shut(&client);
	is_greeted = false, frames_used = 0;
}

static void set_session(uint64_t id)
{
	session = id;
	out_used = out_sent = in_used = 0;
	out_offset = in_offset = in_told = 0;
}

/* Forgets the output that the client has confirmed. Returns false for an offset that it cannot have reached. */
static bool confirm(uint64_t offset)
{
	if (offset < out_offset || offset - out_offset > out_used)
		return false;
	size_t done = offset - out_offset;
	memmove(out, out + done, out_used -= done);
	out_sent -= done < out_sent ? done : out_sent;
	out_offset = offset;
	return true;
}

static bool greet(uint64_t id, uint64_t received)
{
	if (received == 0 && id != session) {
		// A second client takes the place of one that is away, but does not own the command.
		if (session != 0)
			is_owned = false;
		set_session(id);
		// Each session begins with a frame, so that a client that comes back is told from a new one.
		queue('T', &(uint64_t){ 0 }, 8);
	}
	is_greeted = id == session && confirm(received);
	out_sent = 0, absent_ticks = 0;
	return write(client, is_greeted ? "Y" : "N", 1) == 1 && is_greeted;
}

static bool take_input(uint64_t offset, const uint8_t *data, size_t size)
{
	if (offset > in_offset + in_used)
		return false;
	// After a reconnect, the client resends all unacknowledged input.
	uint64_t known = in_offset + in_used - offset;
	if (known >= size)
		return true;
	if (in_used + size - known > sizeof in)
		return false;
	memcpy(in + in_used, data + known, size - known);
	in_used += size - known;
	return true;
}

/* Returns false when the connection is to end. */
static bool take_frame(char kind, const uint8_t *data, size_t size)
{
	if (kind == 'H' && size == 20 && !is_greeted) {
		if (!greet(number_at(data, 8), number_at(data + 8, 8)))
			return false;
		take_frame('W', data + 16, 4);
		if (child == 0)
			start_command();
		return true;
	}
	if (!is_greeted)
		return false;
	if (kind == 'A' && size == 8)
		return confirm(number_at(data, 8));
	if (kind == 'I' && size >= 8)
		return take_input(number_at(data, 8), data + 8, size - 8);
	if (kind == 'C')
		return in_ends = true;
	if (kind == 'W' && size == 4) {
		struct winsize window = { .ws_row = number_at(data, 2), .ws_col = number_at(data + 2, 2) };
		if (has_terminal && window.ws_row > 0)
			ioctl(slave, TIOCSWINSZ, &window);
		return true;
	}
	if (kind == 'D')
		set_session(0), is_owned = false;
	return false;
}

static void read_client(void)
{
	ssize_t got = read(client, frames + frames_used, sizeof frames - frames_used);
	if (must_wait(got))
		return;
	if (got <= 0)
		return drop_client();
	frames_used += got;
	size_t at = 0;
	while (frames_used - at >= HEADER) {
		size_t size = number_at(frames + at + 1, 4);
		if (size > CHUNK + 8)
			return drop_client();
		if (frames_used - at < HEADER + size)
			break;
		if (!take_frame(frames[at], frames + at + HEADER, size))
			return drop_client();
		at += HEADER + size;
	}
	memmove(frames, frames + at, frames_used -= at);
}

static void write_client(void)
{
	ssize_t written = write(client, out + out_sent, out_used - out_sent);
	if (written > 0)
		out_sent += written;
	else if (!must_wait(written))
		drop_client();
}

static void accept_client(void)
{
	int fresh = accept4(listener, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK);
	if (fresh < 0)
		return;
	struct ucred peer;
	// Other users of the container must not type into the command.
	if (getsockopt(fresh, SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){ sizeof peer }) < 0 || peer.uid != geteuid())
		return shut(&fresh);
	drop_client();
	client = fresh;
}

static void write_input(void)
{
	// Input that the command will never read counts as taken, so that the client does not wait for it.
	ssize_t taken = input < 0 ? (ssize_t)in_used : write(input, in, in_used);
	if (must_wait(taken))
		return;
	if (taken < 0)
		return shut(&input);
	memmove(in, in + taken, in_used -= taken);
	in_offset += taken;
}

static void read_output(int stream)
{
	// Other processes could write for ever after the command's end. No pipe holds more of its output than this.
	static ssize_t rest[2] = { LARGEST_PIPE, LARGEST_PIPE };
	uint8_t chunk[CHUNK];
	ssize_t got = read(outputs[stream], chunk, sizeof chunk);
	if (exit_code >= 0 && (rest[stream] -= got) < 0)
		got = 0;
	if (got > 0) {
		write_all(1 + stream, chunk, got);
		queue(stream == 0 ? 'O' : 'E', chunk, got);
	} else if (exit_code >= 0 || !must_wait(got))
		shut(&outputs[stream]);
}

static void take_signal(void)
{
	struct signalfd_siginfo info;
	if (read(signals, &info, sizeof info) != sizeof info || info.ssi_signo == SIGPIPE)
		return;
	int number = info.ssi_signo, status;
	if (number != SIGCHLD) {
		if (child != 0 && exit_code < 0)
			kill(child, number);
		else if (number == SIGTERM || number == SIGINT)
			_exit(child == 0 ? 128 + number : exit_code);
		return;
	}
	for (pid_t ended; (ended = waitpid(-1, &status, WNOHANG)) > 0;) {
		if (ended == child)
			exit_code = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
	}
}

static bool is_new_second(void)
{
	static time_t last;
	time_t before = last;
	return (last = time(NULL)) != before;
}

/* Goes on without a client that has not come back. */
static void give_up(void)
{
	drop_client();
	set_session(0);
	if (child == 0)
		start_command();
	// Hang up, so that the command does not mistake truncated input for complete input.
	if (is_owned && has_input && !in_ends && exit_code < 0)
		kill(-child, SIGHUP), in_ends = true;
	is_owned = false;
}

static _Noreturn void serve(const char *modes)
{
	has_terminal = strchr(modes, 't'), has_input = strchr(modes, 'i'), is_owned = strchr(modes, 'a');
	sigset_t all;
	sigfillset(&all);
	sigprocmask(SIG_BLOCK, &all, NULL);
	if ((signals = signalfd(-1, &all, SFD_CLOEXEC | SFD_NONBLOCK)) < 0)
		fail("take signals");
	listener = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (bind(listener, (const struct sockaddr *)&ADDRESS, sizeof ADDRESS) < 0 || listen(listener, 4) < 0)
		fail("listen");
	if (has_terminal)
		open_terminal();
	if (!is_owned)
		start_command();
	for (;;) {
		if (in_used > 0)
			write_input();
		if (in_ends && in_used == 0)
			shut(&input);
		if (in_told != in_offset && has_room())
			queue('T', &(uint64_t){ htobe64(in_told = in_offset) }, 8);
		// After the command's end, the rest of its output is read without waiting for more.
		for (int stream = 0; stream < 2; stream++)
			while (exit_code >= 0 && outputs[stream] >= 0 && has_room())
				read_output(stream);
		if (exit_code >= 0 && outputs[0] < 0 && outputs[1] < 0 && out_used == 0)
			_exit(exit_code);
		struct pollfd watched[] = {
			{ has_room() ? outputs[0] : -1, POLLIN, 0 },
			{ has_room() ? outputs[1] : -1, POLLIN, 0 },
			{ signals, POLLIN, 0 },
			{ client, POLLIN | (is_greeted && out_sent < out_used ? POLLOUT : 0), 0 },
			{ listener, POLLIN, 0 },
			{ in_used > 0 ? input : -1, POLLOUT, 0 },
		};
		bool is_missed = !is_greeted && (session != 0 || is_owned);
		int ready = poll(watched, sizeof watched / sizeof *watched, is_missed ? TICK_MS : -1);
		if (is_missed && is_new_second() && ++absent_ticks >= PATIENCE_TICKS)
			give_up();
		if (ready <= 0)
			continue;
		for (int stream = 0; stream < 2; stream++)
			if (watched[stream].revents && has_room())
				read_output(stream);
		if (watched[2].revents)
			take_signal();
		if (watched[3].revents & ~POLLOUT)
			read_client();
		if (watched[3].revents & POLLOUT && is_greeted)
			write_client();
		if (watched[4].revents)
			accept_client();
	}
}

/* The relay always reads what the client sends, so a write to it never waits for long. */
static int copy_both_ways(void)
{
	int relay = socket(AF_UNIX, SOCK_STREAM, 0);
	if (connect(relay, (const struct sockaddr *)&ADDRESS, sizeof ADDRESS) < 0)
		fail("be reached");
	signal(SIGPIPE, SIG_IGN);
	struct pollfd watched[] = { { relay, POLLIN, 0 }, { 0, POLLIN, 0 } };
	for (uint8_t chunk[2 * CHUNK];;) {
		if (poll(watched, 2, -1) < 0)
			continue;
		for (int side = 0; side < 2; side++) {
			if (watched[side].revents == 0)
				continue;
			ssize_t got = read(watched[side].fd, chunk, sizeof chunk);
			if (got <= 0 || !write_all(side == 0 ? 1 : relay, chunk, got))
				return 0;
		}
	}
}

int main(int count, char **words)
{
	if (count == 2 && strcmp(words[1], "connect") == 0)
		return copy_both_ways();
	if (count < 4 || strcmp(words[1], "serve") != 0) {
		dprintf(2, "usage: %s serve MODES COMMAND... | connect\n", words[0]);
		return FAILED;
	}
	command = words + 3;
	serve(words[2]);
}
