/* Operations on files that all processes use: three on the disk, two in /dev/shm, and a memfd that stays open. */
#include "churn.h"

#include <sys/stat.h>

enum { DISK_FILES = 3, MEMFD = FILES };

static int memfd;
static _Alignas(8) char buffer[PAGE];

struct path {
	char text[256];
};

static struct path path_of(int number)
{
	struct path path;
	snprintf(path.text, sizeof path.text, "%s/file-%d-%d", number <= DISK_FILES ? options.folder : options.shm, number,
	         world->object[number].name);
	return path;
}

static int open_file(int number, int flags)
{
	int file = number == MEMFD ? dup(memfd) : open(path_of(number).text, O_RDWR | flags, 0600);
	if (file < 0)
		wrong("%s cannot be opened: %m", path_of(number).text);
	return file;
}

/* Picks blocks that may lie past the end of a file. */
static struct range any_blocks(int most)
{
	int first = below(BLOCKS), count = 1 + below(most);
	return (struct range){ first, first + count > BLOCKS ? BLOCKS - first : count };
}

static void check_blocks(int number, int file, struct range blocks)
{
	const struct object *object = &world->object[number];
	struct stat status;
	MUST(fstat(file, &status) == 0);
	if (status.st_size != object->blocks * PAGE)
		wrong("%s has %ld bytes instead of %ld", path_of(number).text, status.st_size, object->blocks * PAGE);
	EACH(at, blocks) {
		if (at >= object->blocks)
			break;
		MUST(pread(file, buffer, PAGE, at * PAGE) == PAGE);
		if (!holds(buffer, object->block[at].stamp, false))
			wrong("block %d of %s %s", at, path_of(number).text, difference(buffer, object->block[at].stamp));
	}
}

static void write_blocks(int number, int file, struct range blocks)
{
	struct object *object = &world->object[number];
	EACH(at, blocks) {
		fill(buffer, object->block[at].stamp = new_stamp());
		MUST(pwrite(file, buffer, PAGE, at * PAGE) == PAGE);
		if (at >= object->blocks)
			object->blocks = at + 1;
	}
}

void create_files(void)
{
	MUST((memfd = memfd_create("file", 0)) >= 0);
	for (int number = 1; number <= FILES; number++) {
		int file = open_file(number, O_CREAT | O_EXCL);
		write_blocks(number, file, (struct range){ 0, BLOCKS });
		close(file);
	}
}

void check_files(void)
{
	for (int number = 1; number <= FILES; number++) {
		int file = open_file(number, 0);
		check_blocks(number, file, (struct range){ 0, BLOCKS });
		close(file);
	}
}

/* Runs a change on some blocks of a file, after it has checked them. The first file is seldom chosen. */
static enum outcome on_any_file(int most, enum outcome (*change)(int number, int file, struct range blocks))
{
	int number = one_in(100) ? 1 : 2 + below(FILES - 1), file = open_file(number, 0);
	struct range blocks = any_blocks(most);
	check_blocks(number, file, blocks);
	enum outcome outcome = change == NULL ? DONE : change(number, file, blocks);
	close(file);
	return outcome;
}

static enum outcome map(int number, int file, struct range blocks, bool is_shared)
{
	struct range range;
	if (!pick(is_replaceable, blocks.pages, &range))
		return IDLE;
	audit(range);
	int sharing = is_shared ? MAP_SHARED : MAP_PRIVATE;
	MUST(mmap(address(range.first), range.pages * PAGE, READ_WRITE, MAP_FIXED | sharing, file, blocks.first * PAGE) != MAP_FAILED);
	note_mapping(range, MAPPED | (is_shared ? SHARED : 0), number, blocks.first);
	write_pages((struct range){ range.first, below(range.pages + 1) });
	return DONE;
}

static enum outcome map_private(int number, int file, struct range blocks)
{
	return map(number, file, blocks, false);
}
static enum outcome map_shared(int number, int file, struct range blocks)
{
	return map(number, file, blocks, true);
}

/* Writes through a mapping that is gone at once, so that only the file shows the change. */
static enum outcome map_briefly(int number, int file, struct range blocks)
{
	struct object *object = &world->object[number];
	char *start = mmap(NULL, BLOCKS * PAGE, READ_WRITE, MAP_SHARED, file, 0);
	MUST(start != MAP_FAILED);
	EACH(at, blocks)
		if (at < object->blocks)
			poke(start + at * PAGE, &object->block[at].stamp);
	MUST(munmap(start, BLOCKS * PAGE) == 0);
	return DONE;
}

static enum outcome write_some(int number, int file, struct range blocks)
{
	write_blocks(number, file, blocks);
	return DONE;
}

static enum outcome truncate_at(int number, int file, struct range blocks)
{
	struct object *object = &world->object[number];
	int size = blocks.first + blocks.pages;
	MUST(ftruncate(file, size * PAGE) == 0);
	for (int at = size; at < object->blocks; at++)
		object->block[at] = (struct block){ .cuts = object->block[at].cuts + 1 };
	object->blocks = size;
	return DONE;
}

static enum outcome punch_hole(int number, int file, struct range blocks)
{
	if (fallocate(file, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, blocks.first * PAGE, blocks.pages * PAGE) != 0)
		return MUST(errno == EOPNOTSUPP), LACKING;
	EACH(at, blocks)
		world->object[number].block[at].stamp = ZEROS;
	return DONE;
}

enum outcome op_map_private(void)
{
	return on_any_file(32, map_private);
}
enum outcome op_map_shared(void)
{
	return on_any_file(32, map_shared);
}
enum outcome op_map_briefly(void)
{
	return on_any_file(4, map_briefly);
}
enum outcome op_file_write(void)
{
	return on_any_file(8, write_some);
}
enum outcome op_file_read(void)
{
	return on_any_file(8, NULL);
}
enum outcome op_truncate(void)
{
	return on_any_file(BLOCKS, truncate_at);
}
enum outcome op_hole(void)
{
	return on_any_file(8, punch_hole);
}

/* A file has one of three names, so a name that a move fails to remove is met again. */
enum outcome op_rename(void)
{
	int number = 1 + below(FILES - 1);
	struct path before = path_of(number);
	world->object[number].name = (world->object[number].name + 1 + below(2)) % 3;
	if (renameat2(AT_FDCWD, before.text, AT_FDCWD, path_of(number).text, RENAME_NOREPLACE) != 0)
		wrong("%s cannot be renamed to %s: %m", before.text, path_of(number).text);
	return DONE;
}
