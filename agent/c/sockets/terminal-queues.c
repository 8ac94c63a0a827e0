#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <linux/openat2.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/vfs.h>
#include <termios.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "terminal-queues.h"

/* The kernel's buffers take the most when they are filled in pieces of about this size. */
#define PIECE_BYTES 1000
/* Timeout of each wait for the kernel, which passes terminal data on asynchronously. */
#define PATIENCE_MS 200

/* Inside CRIU, read() and write() would lead back here. */
static ssize_t plain_read(int descriptor, void *buffer, size_t bytes)
{
	return syscall(SYS_read, descriptor, buffer, bytes);
}

static ssize_t plain_write(int descriptor, const void *buffer, size_t bytes)
{
	return syscall(SYS_write, descriptor, buffer, bytes);
}

int pty_number(int descriptor)
{
	unsigned int device;
	const int is_pty = ioctl(descriptor, TIOCGDEV, &device) == 0 && major(device) >= 136 && major(device) <= 143;
	return is_pty ? (int)((major(device) - 136) * 256 + minor(device)) : -1;
}

/* A container chooses what its root has at this path. A link there would lead to the host's files. */
int find_slave(const char *root, int number)
{
	char path[32];
	struct stat64 found;
	struct statfs system;
	struct open_how how = { .flags = O_PATH | O_CLOEXEC, .resolve = RESOLVE_NO_SYMLINKS };
	snprintf(path, sizeof(path), "dev/pts/%d", number);
	const int top = open(*root == 0 ? "/" : root, O_PATH | O_CLOEXEC), place = (int)syscall(SYS_openat2, top, path, &how, sizeof(how));
	close(top);
	if (fstatfs(place, &system) == 0 && system.f_type == DEVPTS_SUPER_MAGIC && fstat64(place, &found) == 0 &&
	    found.st_rdev == makedev(136, number))
		return place;
	close(place);
	return -1;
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
static int both_ways(const char *root, int descriptor)
{
	char path[32];
	struct stat64 found, other;
	if ((fcntl(descriptor, F_GETFL) & O_ACCMODE) == O_RDWR || is_master(descriptor) || fstat64(descriptor, &found) != 0)
		return descriptor;
	/* A descriptor of /dev/tty cannot be opened again through /proc, so the terminal's own name is used. */
	int place = find_slave(root, pty_number(descriptor)), opened = -1;
	if (place < 0)
		return descriptor;
	if (fstat64(place, &other) == 0 && other.st_dev == found.st_dev && other.st_ino == found.st_ino) {
		snprintf(path, sizeof(path), "/proc/self/fd/%d", place);
		opened = open(path, O_RDWR | O_NOCTTY | O_NONBLOCK | O_CLOEXEC);
	}
	close(place);
	return opened < 0 ? descriptor : opened;
}

ssize_t read_queue(const char *root, int descriptor, char *buffer, size_t bytes)
{
	if (is_master(descriptor))
		return read_output(descriptor, buffer, bytes);
	int slave = both_ways(root, descriptor);
	ssize_t length = read_input(slave, buffer, bytes);
	int error = errno;
	if (slave != descriptor)
		close(slave);
	errno = error;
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

ssize_t write_queue(const char *root, int given, const void *data, size_t bytes)
{
	struct termios own, quiet;
	if (tcgetattr(given, &own) != 0)
		return plain_write(given, data, bytes);
	int descriptor = both_ways(root, given);
	quiet = own;
	quiet.c_oflag &= ~OPOST;
	quiet.c_iflag &= ~(ICRNL | IGNCR | INLCR | ISTRIP | IUCLC | IXON | PARMRK);
	quiet.c_lflag &= ~(ECHO | ECHONL | ISIG);
	quiet.c_cc[VERASE] = quiet.c_cc[VKILL] = quiet.c_cc[VWERASE] = quiet.c_cc[VLNEXT] = _POSIX_VDISABLE;
	int flags = fcntl(descriptor, F_GETFL);
	fcntl(descriptor, F_SETFL, flags | O_NONBLOCK);
	tcsetattr(descriptor, TCSANOW, &quiet);
	size_t done = put(descriptor, data, bytes);
	if (is_master(descriptor))
		await_input(descriptor, data, done, &quiet);
	tcsetattr(descriptor, TCSANOW, &own);
	fcntl(descriptor, F_SETFL, flags);
	if (descriptor != given)
		close(descriptor);
	return (ssize_t)done;
}
