/*
 * CRIU reads both queues of a pseudo-terminal at the end of a dump, and writes them to the other end again: into the same
 * terminal if the container goes on, and into the new one in a restore. The kernel then processes the data a second
 * time, so that each "\r\n" becomes "\r\r\n" and all input is echoed again. CRIU also misses a line that is not
 * finished and a waiting end-of-file. And it uses the first descriptor that it finds, even if that one was opened
 * only for the other direction.
 */
#define _GNU_SOURCE
#include "../../sockets/terminal-queues.h"

#include "corrections.h"

/* CRIU's first read of each queue asks for this much, and it keeps no more. A queue holds up to 22 KB. */
#define CRIU_BYTES 16384

/* Whether this process has dumped or opened a terminal. Until then, no write is looked at. */
static int has_terminals;

/* A queue that did not fit into CRIU's buffer, which ends at `after`. It is put back if the container resumes here. */
static struct rest {
	struct rest *next;
	const char *after;
	size_t length;
	char data[2 * CRIU_BYTES];
} *rests;

static const char *root(void)
{
	return ENTRY(dump) == NULL ? "" : ENTRY(dump)->text;
}

void note_terminal(void)
{
	has_terminals = is_on(TERMINAL_QUEUES);
}

int reads_terminal(int descriptor, size_t bytes)
{
	static int queue = -1;
	if (bytes == CRIU_BYTES || descriptor == queue)
		queue = is_on(TERMINAL_QUEUES) && pty_number(descriptor) >= 0 ? descriptor : -1;
	return descriptor == queue && queue >= 0;
}

static void keep_rest(int descriptor, const char *after)
{
	struct rest *rest = calloc(1, sizeof(*rest));
	if (rest == NULL)
		return;
	*rest = (struct rest){ rests, after, .length = CRIU_BYTES };
	for (ssize_t more; rest->length < sizeof(rest->data); rest->length += (size_t)more)
		if ((more = read_queue(root(), descriptor, rest->data + rest->length, sizeof(rest->data) - rest->length)) <= 0)
			break;
	rests = rest;
}

ssize_t read_terminal(int descriptor, void *buffer, size_t bytes)
{
	note_terminal();
	const ssize_t length = read_queue(root(), descriptor, buffer, bytes);
	if (length == (ssize_t)bytes)
		keep_rest(descriptor, (char *)buffer + bytes);
	return length;
}

int writes_terminal(int descriptor)
{
	return has_terminals && pty_number(descriptor) >= 0;
}

ssize_t write_terminal(int descriptor, const void *data, size_t bytes)
{
	for (struct rest *rest = rests; rest != NULL; rest = rest->next)
		if (rest->after == (const char *)data + bytes && bytes == CRIU_BYTES) {
			const ssize_t done = write_queue(root(), descriptor, memcpy(rest->data, data, bytes), rest->length);
			return done < CRIU_BYTES ? done : CRIU_BYTES;
		}
	return write_queue(root(), descriptor, data, bytes);
}
