/*
 * CRIU writes a file for each thread and each TCP connection, and each would be created and read on both hosts. If the
 * dump's folder has the archive, they become members of that one file instead. The agent creates it empty before a dump,
 * and checks it before a restore (agent/criu/dump-files/archive.ts).
 *
 * CRIU reads only as far as the lengths inside these files say. So it can be given a descriptor of the archive itself,
 * positioned at the member.
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "shortcuts.h"

#define ARCHIVE "godwit-archive.img"

enum kind { CORE = 1, TCP_STREAM };

/* This is followed by the file's content. */
struct head {
	uint32_t kind, number;
	uint64_t bytes;
};

/* Returns kind 0 for a file that does not belong in the archive. */
static struct head head_for(const char *name)
{
	char *end = NULL;
	struct head head = { 0 };
	if (strncmp(name, "core-", 5) == 0)
		head = (struct head){ CORE, (uint32_t)strtoul(name + 5, &end, 10), 0 };
	else if (strncmp(name, "tcp-stream-", 11) == 0)
		head = (struct head){ TCP_STREAM, (uint32_t)strtoul(name + 11, &end, 16), 0 };
	return end != NULL && strcmp(end, ".img") == 0 ? head : (struct head){ 0 };
}

static int open_plainly(int folder, const char *name, int flags, int mode)
{
	return (int)syscall(SYS_openat, folder, name, flags, mode);
}

/* --- writing --- */

/* The archive member that CRIU has open. */
static struct {
	int descriptor;
	struct head head;
	off_t at;
} part = { .descriptor = -1 };
/* The file of a process's first thread stays open while those of the others are written, so it cannot be in the archive. */
static int first_thread = -1;

static int begin_part(int folder, const char *name, struct head head, int flags, int mode)
{
	if (head.kind == CORE && first_thread < 0)
		return first_thread = open_plainly(folder, name, flags, mode);
	int archive = part.descriptor < 0 ? open_plainly(folder, ARCHIVE, O_WRONLY | O_CLOEXEC, 0) : -1;
	if (archive < 0)
		return NOT_ARCHIVED;
	part.descriptor = archive;
	part.head = head;
	part.at = lseek(archive, sizeof(head), SEEK_END) - (off_t)sizeof(head);
	return archive;
}

/* If the head is not written, the kind stays 0, and the agent refuses the archive. */
void end_part(int descriptor)
{
	if (descriptor == first_thread)
		first_thread = -1;
	if (descriptor >= 0 && descriptor == part.descriptor) {
		part.descriptor = -1;
		part.head.bytes = (uint64_t)(lseek(descriptor, 0, SEEK_CUR) - part.at) - sizeof(part.head);
		syscall(SYS_pwrite64, descriptor, &part.head, sizeof(part.head), part.at);
	}
}

/* --- reading --- */

struct place {
	uint64_t key;
	off_t at;
};

/* CRIU reads its first thread's file before it forks, so all its processes inherit this list. */
static struct place *places;
static size_t count;

static uint64_t key_of(struct head head)
{
	return (uint64_t)head.kind << 32 | head.number;
}

static int by_key(const void *one, const void *other)
{
	uint64_t a = ((const struct place *)one)->key, b = ((const struct place *)other)->key;
	return (a > b) - (a < b);
}

static void list_parts(int folder)
{
	static char piece[64 << 10];
	int archive = open_plainly(folder, ARCHIVE, O_RDONLY | O_CLOEXEC, 0);
	struct head head;
	size_t room = 0;
	for (off_t at = 0, start = 0, end = 0; archive >= 0; at += (off_t)(sizeof(head) + head.bytes)) {
		if (at + (off_t)sizeof(head) > end)
			end = (start = at) + syscall(SYS_pread64, archive, piece, sizeof(piece), at);
		if (at + (off_t)sizeof(head) > end)
			break;
		memcpy(&head, piece + (at - start), sizeof(head));
		if (head.bytes > (uint64_t)(INT64_MAX / 2 - at))
			break;
		if (count == room && (places = reallocarray(places, room = 2 * room + 256, sizeof(*places))) == NULL)
			abort();
		places[count++] = (struct place){ key_of(head), at + (off_t)sizeof(head) };
	}
	if (count > 0)
		qsort(places, count, sizeof(*places), by_key);
	if (archive >= 0)
		close(archive);
}

static int open_part(int folder, struct head head, int flags)
{
	static int has_listed;
	if (!has_listed)
		list_parts(folder);
	has_listed = 1;
	struct place wanted = { .key = key_of(head) };
	const struct place *found = count == 0 ? NULL : bsearch(&wanted, places, count, sizeof(wanted), by_key);
	if (found == NULL)
		return NOT_ARCHIVED;
	int archive = open_plainly(folder, ARCHIVE, flags, 0);
	if (archive >= 0)
		lseek(archive, found->at, SEEK_SET);
	return archive;
}

int open_archived(int folder, const char *name, int flags, int mode)
{
	struct head head = head_for(name);
	if (head.kind == 0 || !is_dump_folder(folder))
		return NOT_ARCHIVED;
	return flags & O_CREAT ? begin_part(folder, name, head, flags, mode) : open_part(folder, head, flags);
}
