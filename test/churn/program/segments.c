/* Operations that make shared segments. A segment lives only as long as a process has a part of it mapped. */
#include "churn.h"

#include <sys/shm.h>

/* Returns the number of a segment that no process uses, or 0. */
static int free_segment(void)
{
	bool used[OBJECTS] = { false };
	for (int at = 0; at < ARENA_PAGES; at++)
		used[pages[at].object] = true;
	int found = 0;
	for (int number = FILES + 1; number < OBJECTS; number++) {
		if (!used[number])
			world->object[number].users &= ~(1u << self);
		if (world->object[number].users == 0)
			found = number;
	}
	return found;
}

void give_up_segment(int number)
{
	for (int at = 0; at < ARENA_PAGES; at++) {
		if (pages[at].object != number)
			continue;
		if (!(pages[at].flags & WHOLE))
			unmap((struct range){ at, 1 });
		else {
			struct range range = { at, world->object[number].blocks };
			audit(range);
			MUST(shmdt(address(at)) == 0);
			note_mapping(range, 0, 0, 0);
		}
	}
}

static enum outcome make_segment(void (*attach)(char *start, long length), int flags)
{
	struct range range;
	int number = free_segment();
	if (number == 0) {
		/* Small remains would occupy all segments for long, so this process gives one up. */
		give_up_segment(FILES + 1 + below(OBJECTS - FILES - 1));
		number = free_segment();
	}
	if (number == 0 || !pick(is_replaceable, 1 + below(BLOCKS / 2), &range))
		return IDLE;
	audit(range);
	attach(address(range.first), range.pages * PAGE);
	world->object[number] = (struct object){ .blocks = range.pages, .users = 1u << self };
	note_mapping(range, MAPPED | SHARED | flags, number, 0);
	write_pages((struct range){ range.first, below(range.pages + 1) });
	return DONE;
}

static void attach_anonymous(char *start, long length)
{
	MUST(mmap(start, length, READ_WRITE, MAP_SHARED | MAP_ANONYMOUS | MAP_FIXED, -1, 0) != MAP_FAILED);
}

static void attach_file(int file, char *start, long length)
{
	MUST(file >= 0 && ftruncate(file, length) == 0);
	MUST(mmap(start, length, READ_WRITE, MAP_SHARED | MAP_FIXED, file, 0) != MAP_FAILED);
	close(file);
}

static void attach_memfd(char *start, long length)
{
	attach_file(memfd_create("segment", 0), start, length);
}

static void attach_unlinked(char *start, long length)
{
	char path[256];
	snprintf(path, sizeof path, "%s/unlinked-%u", one_in(2) ? options.folder : options.shm, ++world->last_stamp);
	attach_file(open(path, O_RDWR | O_CREAT | O_EXCL, 0600), start, length);
	MUST(unlink(path) == 0);
}

static void attach_system_v(char *start, long length)
{
	int id = shmget(IPC_PRIVATE, length, 0600);
	MUST(id >= 0 && shmat(id, start, SHM_REMAP) == start);
	MUST(shmctl(id, IPC_RMID, NULL) == 0);
}

enum outcome op_shared_anonymous(void)
{
	return make_segment(attach_anonymous, 0);
}
enum outcome op_memfd(void)
{
	return make_segment(attach_memfd, 0);
}
enum outcome op_unlinked(void)
{
	return make_segment(attach_unlinked, 0);
}
enum outcome op_system_v(void)
{
	return make_segment(attach_system_v, WHOLE);
}
