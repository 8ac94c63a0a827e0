#define _GNU_SOURCE
#include "rpc.h"

#include <errno.h>
#include <stdio.h>
#include <sys/socket.h>

#include "dump-file.h"

/* The agent starts "criu swrk 3". */
#define FIRST_NUMBER 3
#define MAX_BYTES 64
/* The tags of the fields of criu_resp, criu_req and criu_notify: a field's number, and 2 if it has a length. */
enum { TYPE = 1 << 3, SUCCESS = 2 << 3, AGREES = 3 << 3, NOTIFICATION = 5 << 3 | 2, SCRIPT = 1 << 3 | 2 };
enum { NOTIFY = 6 };

static struct stat agent;

void find_agent(void)
{
	syscall(SYS_fstat, FIRST_NUMBER, &agent);
}

static int is_agent(int descriptor)
{
	struct stat found;
	return syscall(SYS_fstat, descriptor, &found) == 0 && found.st_ino == agent.st_ino && found.st_dev == agent.st_dev;
}

/* Returns the field's value or length, or 0 without such a field. The message is then read on from there. */
static uint64_t seek_field(struct dump_file *message, uint64_t wanted)
{
	while (message->at < message->bytes) {
		const uint64_t tag = next_number(message, message->bytes), value = next_number(message, message->bytes);
		const uint64_t length = tag % 8 == 2 ? value : 0;
		if (length > message->bytes - message->at)
			return 0;
		if (tag == wanted)
			return value;
		message->at += length;
	}
	return 0;
}

const char *announced_moment(int descriptor, const void *data, size_t bytes)
{
	static char moment[MAX_BYTES];
	struct dump_file message = { (uint8_t *)data, bytes, 0 };
	if (bytes > MAX_BYTES || seek_field(&message, TYPE) != NOTIFY || seek_field(&message, NOTIFICATION) == 0 || !is_agent(descriptor))
		return NULL;
	const int length = (int)seek_field(&message, SCRIPT);
	snprintf(moment, sizeof(moment), "%.*s", length, message.data + message.at);
	return moment;
}

int ask_agent(int descriptor, const char *moment)
{
	const uint8_t length = (uint8_t)strlen(moment);
	const uint8_t head[] = { TYPE, NOTIFY, SUCCESS, 1, NOTIFICATION, length + 2, SCRIPT, length };
	uint8_t data[MAX_BYTES];
	memcpy(mempcpy(data, head, sizeof(head)), moment, length);
	if (send(descriptor, data, sizeof(head) + length, MSG_NOSIGNAL) < 0)
		return 0;
	const ssize_t bytes = TEMP_FAILURE_RETRY(recv(descriptor, data, sizeof(data), 0));
	struct dump_file answer = { data, bytes < 0 ? 0 : (size_t)bytes, 0 };
	return seek_field(&answer, TYPE) == NOTIFY && seek_field(&answer, AGREES) == 1;
}
