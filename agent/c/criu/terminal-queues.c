/*
 * Keeps the unread data of pseudo-terminals as it is. This file is a part of the library of corrections.c,
 * and of agent/c/sockets/sockets.c.
 *
 * CRIU reads both queues of a terminal at the end of a dump, and writes them to the other end again: into the same
 * terminal if the container goes on, and into the new one in a restore. The kernel then processes the data a second
 * time, so that each "\r\n" becomes "\r\r\n" and all input is echoed again. CRIU also misses a line that is not
 * finished and a waiting end-of-file. And it uses the first descriptor that it finds, even if that one was opened
 * only for the other direction.
 *
 * Here, read() gives CRIU the input as it would be typed, and write() turns the processing off while it puts data back.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <termios.h>
#include <unistd.h>

#include "intercept.h"
#include "terminal-queues.h"

/* CRIU's first read of each queue asks for this much, and it keeps no more. A queue holds up to 22 KB. */
#define CRIU_BYTES 16384
/* The kernel's buffers take the most when they are filled in pieces of about this size. */
#define PIECE_BYTES 1000
/* Timeout of each wait for the kernel, which passes terminal data on asynchronously. */
#define PATIENCE_MS 200

/* Whether this process has dumped or opened a terminal. Until then, no write() is looked at. */
__attribute__((visibility("hidden"))) int has_terminals;

/* Data that did not fit into CRIU's buffer, which ends at `after`. It is put back if the container resumes here. */
static struct rest {
	struct rest *next;
	const char *after;
	size_t length;
	char data[CRIU_BYTES];
} *rests;

static ssize_t plain_read(int descriptor, void *buffer, size_t bytes)
{
	return NEXT(read)(descriptor, buffer, bytes);
}

static ssize_t plain_write(int descriptor, const void *buffer, size_t bytes)
{
	return NEXT(write)(descriptor, buffer, bytes);
}

static int is_pty(int descriptor)
{
	unsigned int device;
	return ioctl(descriptor, TIOCGDEV, &device) == 0 && major(device) >= 136 && major(device) <= 143;
}

static int is_master(int descriptor)
{
	int number;
	return ioctl(descriptor, TIOCGPTN, &number) == 0;
}

/* In packet mode, each read would begin with a byte that is not data. */
static ssize_t read_output(int master, char *buffer, size_t bytes)
{
	int packets = 0, off = 0;
	if (ioctl(master, TIOCGPKT, &packets) == 0 && packets)
		ioctl(master, TIOCPKT, &off);
	ssize_t length = plain_read(master, buffer, bytes);
	int error = errno;
	if (packets)
		ioctl(master, TIOCPKT, &packets);
	errno = error;
	return length;
}

static ssize_t read_input(int slave, char *buffer, size_t bytes)
{
	struct termios own;
	ssize_t length = plain_read(slave, buffer, bytes);
	int error = errno;
	if (tcgetattr(slave, &own) != 0 || (own.c_lflag & (ICANON | EXTPROC)) != ICANON) {
		errno = error;
		return length;
	}
	if (length < 0 && error == EAGAIN) {
		/* All complete lines have been read. An unfinished one can be read only in non-canonical mode. */
		struct termios raw = own;
		raw.c_lflag &= ~ICANON;
		tcsetattr(slave, TCSANOW, &raw);
		length = plain_read(slave, buffer, bytes);
		error = errno;
		tcsetattr(slave, TCSANOW, &own);
	} else if (length >= 0 && (size_t)length < bytes && own.c_cc[VEOF] != _POSIX_VDISABLE) {
		cc_t last = length == 0 ? _POSIX_VDISABLE : (cc_t)buffer[length - 1];
		int is_ended = last == '\n' || (last != _POSIX_VDISABLE && (last == own.c_cc[VEOL] || last == own.c_cc[VEOL2]));
		if (!is_ended)
			buffer[length++] = (char)own.c_cc[VEOF];
	}
	errno = error;
	return length;
}

/* Returns a descriptor of the same slave that reads and writes. The caller closes it if it is a new one. */
static int both_ways(int descriptor)
{
	const char *root = getenv("GODWIT_ROOT");
	char path[128];
	unsigned int device;
	struct stat64 found, other;
	if ((fcntl(descriptor, F_GETFL) & O_ACCMODE) == O_RDWR || is_master(descriptor) ||
	    ioctl(descriptor, TIOCGDEV, &device) != 0 || fstat64(descriptor, &found) != 0)
		return descriptor;
	/* A descriptor of /dev/tty cannot be opened again through /proc, so the terminal's own name is used. */
	snprintf(path, sizeof(path), "%s/dev/pts/%u", root == NULL ? "" : root, (major(device) - 136) * 256 + minor(device));
	int place = open(path, O_PATH | O_CLOEXEC), opened = -1;
	if (place < 0)
		return descriptor;
	if (fstat64(place, &other) == 0 && other.st_dev == found.st_dev && other.st_ino == found.st_ino) {
		snprintf(path, sizeof(path), "/proc/self/fd/%d", place);
		opened = open(path, O_RDWR | O_NOCTTY | O_NONBLOCK | O_CLOEXEC);
	}
	close(place);
	return opened < 0 ? descriptor : opened;
}

ssize_t read_queue(int descriptor, char *buffer, size_t bytes)
{
	if (is_master(descriptor))
		return read_output(descriptor, buffer, bytes);
	int slave = both_ways(descriptor);
	ssize_t length = read_input(slave, buffer, bytes);
	int error = errno;
	if (slave != descriptor)
		close(slave);
	errno = error;
	return length;
}

static void keep_rest(int descriptor, const char *after)
{
	struct rest *rest = calloc(1, sizeof(*rest));
	ssize_t length;
	if (rest == NULL)
		return;
	while (rest->length < CRIU_BYTES &&
	       (length = read_queue(descriptor, rest->data + rest->length, CRIU_BYTES - rest->length)) > 0)
		rest->length += (size_t)length;
	rest->after = after;
	rest->next = rests;
	rests = rest;
}

/* This is in shortcuts/fdinfo.c, which only the library has. */
ssize_t read_unless_at_end(int descriptor, void *buffer, size_t bytes) __attribute__((weak));

ssize_t read(int descriptor, void *buffer, size_t bytes)
{
	static int queue = -1;
	if (bytes == CRIU_BYTES || descriptor == queue)
		queue = is_pty(descriptor) ? descriptor : -1;
	if (descriptor != queue || queue < 0)
		return read_unless_at_end ? read_unless_at_end(descriptor, buffer, bytes) : plain_read(descriptor, buffer, bytes);
	has_terminals = 1;
	ssize_t length = read_queue(descriptor, buffer, bytes);
	if (length == (ssize_t)bytes)
		keep_rest(descriptor, (char *)buffer + bytes);
	return length;
}

/* Returns how much was written. The descriptor must not block. */
static size_t put(int descriptor, const char *data, size_t bytes)
{
	size_t done = 0;
	for (int waited = 0; done < bytes && waited < PATIENCE_MS;) {
		ssize_t length = plain_write(descriptor, data + done, bytes - done < PIECE_BYTES ? bytes - done : PIECE_BYTES);
		if (length > 0)
			done += (size_t)length;
		else
			usleep(1000), waited += 1;
	}
	return done;
}

/*
 * Waits until the kernel has processed the input, because it uses the termios settings in force at that moment. poll()
 * flushes the input, but only while nothing is readable yet. After that, only FIONREAD shows the progress.
 */
static void await_input(int master, const char *data, size_t bytes, const struct termios *settings)
{
	struct pollfd slave = { ioctl(master, TIOCGPTPEER, O_RDONLY | O_NOCTTY | O_CLOEXEC), POLLIN, 0 };
	int expected = 0, readable = 0;
	if (slave.fd < 0)
		return;
	/* The kernel leaves what comes after the first 4,095 bytes for later. */
	for (size_t at = 0, counted = 0; at < bytes && at < 4095; at += 1) {
		int is_edited = settings->c_lflag & ICANON, is_end = is_edited && (cc_t)data[at] == settings->c_cc[VEOF];
		counted += !is_end;
		if (!is_edited || is_end || data[at] == '\n')
			expected = (int)counted;
	}
	poll(&slave, 1, 0);
	for (int waited = 0; waited < PATIENCE_MS && ioctl(slave.fd, FIONREAD, &readable) == 0 && readable < expected; waited += 1)
		usleep(1000);
	close(slave.fd);
}

ssize_t write_queue(int given, const void *data, size_t bytes)
{
	struct termios own, quiet;
	if (tcgetattr(given, &own) != 0)
		return plain_write(given, data, bytes);
	int descriptor = both_ways(given);
	quiet = own;
	quiet.c_oflag &= ~OPOST;
	quiet.c_iflag &= ~(ICRNL | IGNCR | INLCR | ISTRIP | IUCLC | IXON | PARMRK);
	quiet.c_lflag &= ~(ECHO | ECHONL | ISIG);
	quiet.c_cc[VERASE] = quiet.c_cc[VKILL] = quiet.c_cc[VWERASE] = quiet.c_cc[VLNEXT] = _POSIX_VDISABLE;
	int flags = fcntl(descriptor, F_GETFL);
	fcntl(descriptor, F_SETFL, flags | O_NONBLOCK);
	tcsetattr(descriptor, TCSANOW, &quiet);
	size_t done = put(descriptor, data, bytes);
	for (const struct rest *rest = rests; rest != NULL; rest = rest->next)
		if (rest->after == (const char *)data + bytes)
			put(descriptor, rest->data, rest->length);
	if (is_master(descriptor))
		await_input(descriptor, data, done, &quiet);
	tcsetattr(descriptor, TCSANOW, &own);
	fcntl(descriptor, F_SETFL, flags);
	if (descriptor != given)
		close(descriptor);
	return (ssize_t)done;
}

ssize_t write(int descriptor, const void *data, size_t bytes)
{
	return (has_terminals && is_pty(descriptor) ? write_queue : plain_write)(descriptor, data, bytes);
}
