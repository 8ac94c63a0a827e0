/*
 * CRIU touches the first bytes of executable mappings: it looks there for a mark of its own, and puts an
 * instruction there. A guard page (MADV_GUARD_INSTALL) in that place would kill the process, and each thread's
 * stack is such a mapping in a program with executable stacks.
 *
 * Here CRIU reads of these mappings that they are not executable. They are noted in the file named by
 * GODWIT_HIDDEN_CODE, and the agent corrects the dump. This file is a part of the library of corrections.c.
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "proc-folder.h"
#include "shortcuts/shortcuts.h"

#define PAGE 4096
#define GUARD (1ULL << 58)

static int is_guard(int pagemap, uint64_t address)
{
	uint64_t entry;
	return syscall(SYS_pread64, pagemap, &entry, sizeof(entry), address / PAGE * sizeof(entry)) == sizeof(entry) &&
	       (entry & GUARD) != 0;
}

static int note(const char *path, pid_t pid, uint64_t start)
{
	FILE *notes = fopen(path, "ae");
	if (notes == NULL)
		return 0;
	fprintf(notes, "%d %lu\n", pid, start);
	return fclose(notes) == 0;
}

static int copy_lines(FILE *from, FILE *to, int pagemap, pid_t pid, const char *notes)
{
	char *line = NULL, *after;
	size_t room = 0;
	int is_right = 1;
	while (is_right && getline(&line, &room, from) > 0) {
		uint64_t start = strtoull(line, &after, 16);
		char *access = after != line && *after == '-' ? strchr(after, ' ') : NULL;
		if (access != NULL && access[3] == 'x' && is_guard(pagemap, start)) {
			access[3] = '-';
			is_right = note(notes, pid, start);
		}
		fputs(line, to);
	}
	free(line);
	return is_right && !ferror(from) && fflush(to) == 0 && !ferror(to);
}

int hide_guarded_code(int folder, int smaps)
{
	const char *notes = getenv("GODWIT_HIDDEN_CODE");
	pid_t pid = process_of(folder);
	if (notes == NULL || smaps < 0 || pid == 0)
		return smaps;
	int pagemap = openat(folder, "pagemap", O_RDONLY | O_CLOEXEC), lines = memfd_create("smaps", MFD_CLOEXEC);
	FILE *from = fdopen(smaps, "r"), *to = fdopen(dup(lines), "w");
	int is_right = from != NULL && to != NULL && pagemap >= 0 && copy_lines(from, to, pagemap, pid, notes);
	if (from != NULL)
		fclose(from);
	if (to != NULL)
		fclose(to);
	close(pagemap);
	if (is_right && lseek(lines, 0, SEEK_SET) == 0)
		return lines;
	close(lines);
	return -1;
}
