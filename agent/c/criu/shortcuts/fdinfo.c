/*
 * CRIU reads the fdinfo of each descriptor and mapped file, and then asks twice for more. The kernel makes such a file in
 * one piece, so a short read has reached its end. Here CRIU is told that without a system call.
 */
#define _GNU_SOURCE
#include <string.h>
#include <unistd.h>

#include "shortcuts.h"

/* CRIU is reading this fdinfo. It is forgotten when CRIU reads or closes anything else, because fclose(3) goes unnoticed. */
static int reading = -1;
static int is_at_end;

int note_fdinfo(const char *name, int descriptor)
{
	reading = strncmp(name, "fdinfo/", 7) == 0 && is_on(FDINFO) ? descriptor : -1;
	is_at_end = 0;
	return descriptor;
}

void forget_fdinfo(void)
{
	reading = -1;
}

ssize_t read_unless_at_end(int descriptor, void *buffer, size_t bytes)
{
	if (descriptor != reading)
		reading = -1;
	if (reading >= 0 && is_at_end)
		return 0;
	const ssize_t length = NEXT(read)(descriptor, buffer, bytes);
	is_at_end = length >= 0 && (size_t)length < bytes;
	return length;
}
