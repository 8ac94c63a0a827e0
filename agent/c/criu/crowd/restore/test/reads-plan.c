/*
 * Reads the crowd in the working folder as a restore does, and then every byte that the plan refers to. Prints what it has found,
 * or why it is refused. It is built with the address sanitizer and --wrap=mmap, so that reading past the end of a file is noticed.
 */
#include <stdarg.h>
#include <stdio.h>
#include <sys/mman.h>
#include <unistd.h>

#include "../../library.h"

void *__wrap_mmap(void *address, size_t bytes, int access, int flags, int file, off_t offset)
{
	(void)address, (void)access, (void)flags;
	char *data = bytes == 0 ? NULL : malloc(bytes);
	return data != NULL && pread(file, data, bytes, offset) == (ssize_t)bytes ? data : MAP_FAILED;
}

void give_up(const char *format, ...)
{
	va_list arguments;
	va_start(arguments, format);
	fputs("refused: ", stdout);
	vprintf(format, arguments);
	va_end(arguments);
	fflush(stdout);
	_exit(0);
}

static void touch(const void *data, size_t bytes)
{
	for (const volatile char *at = data; bytes > 0; bytes -= 1)
		(void)*at++;
}

int main(void)
{
	size_t steps = 0;
	read_crowd();
	for (const struct step *step = (void *)arrival.steps.data; (size_t)((char *)step - arrival.steps.data) < arrival.steps.used;
	     step = after(step), steps += 1)
		touch(step, step->bytes);
	EACH(const struct connection *const, it, arrival.connections)
		touch(*it, sizeof(**it) + (*it)->options * sizeof(struct set_option) + (*it)->unread_bytes + (*it)->unacknowledged_bytes);
	EACH(const struct sibling_files, files, arrival.files)
		touch(files->names, files->count * sizeof(*files->names));
	printf("%zu steps, %zu tasks, %zu connections", steps, COUNT(arrival.ids, int32_t), COUNT(arrival.connections, void *));
	fflush(stdout);
	_exit(0);
}
