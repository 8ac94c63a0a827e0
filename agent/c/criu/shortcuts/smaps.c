/*
 * CRIU reads /proc/PID/smaps only for the vma flags, but the kernel walks every page to produce that file. Here the
 * same lines are built from /proc/PID/maps and a BPF listing of the vmas. The listing also answers what CRIU then asks
 * map_files about each mapping: whether it has a file, and in which mode that was opened.
 *
 * The flag values are internal to the kernel. So the shortcut is used only after a self-test has produced the right
 * lines for CRIU's own process, which gets a mapping with each flag for that test.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../proc-folder.h"
#include "mappings.h"
#include "shortcuts.h"

#define READABLE 0x01
#define DROPPABLE 0x08
/* These bits are a number, which smaps shows in another line. */
#define PROTECTION_KEY (0xfULL << 32)
/* From Linux 6.19 on, a mapping that has ever had guard pages has this flag. */
#define MAY_HAVE_GUARDS (1ULL << 11)
/* Mappings of devices and of the kernel itself, such as the vDSO, have one of the flags "pf", "io", "de" and "mm". */
#define SPECIAL (1ULL << 10 | 1ULL << 14 | 1ULL << 18 | 1ULL << 28)
#define INSTALL_GUARD 102
#define FLAGS_LINE "VmFlags: "

/* Names of the flags by bit (fs/proc/task_mmu.c). */
static const char *const names[64] = { "rd", "wr", "ex", "sh", "mr", "mw", "me", "ms", "gd",        "um",        "pf",       "gu",
	                                   "uw", "lo", "io", "sr", "rr", "dc", "de", "lf", "ac",        "nr",        "ht",       "sf",
	                                   "ar", "wf", "dd", "sd", "mm", "hg", "nh", "mg", [40] = "dp", [42] = "sl", [63] = "sl" };

static const char *const paths[] = { MAPPING_WORDS(WORD_PATH) };
/* The lowest bits of a file's mode say whether it was opened for reading and for writing. */
enum { FOR_READING = 1, FOR_WRITING = 2 };

static struct listing listing = { .program = -1 };
/* The mappings of the process listed last, how far CRIU has got through them, and its descriptor of map_files. */
static struct mapping *mappings;
static size_t mapping_count, asked, scanned;
static int map_files = -1;
/* Most of the low 32 flags have been stable for years. Any other is trusted only if the self-test has seen it. */
static uint64_t trusted = (UINT32_MAX & ~MAY_HAVE_GUARDS) | PROTECTION_KEY;
static pid_t unguarded;
static int has_keys;

static FILE *read_from(int descriptor)
{
	return descriptor < 0 ? NULL : fdopen(descriptor, "r");
}

static void end(FILE *file)
{
	if (file != NULL)
		fclose(file);
}

/* Writes the lines of a process, and adds its flags to `met`. Returns 0 if any line might be wrong. */
static int write_lines(FILE *to, int folder, pid_t pid, uint64_t *met)
{
	FILE *maps = read_from(openat(folder, "maps", O_RDONLY | O_CLOEXEC));
	char *line = NULL, *after;
	size_t room = 0, next = 0;
	free(mappings);
	mappings = list(&listing, pid, &mapping_count);
	int is_right = maps != NULL && mappings != NULL;
	while (is_right && getline(&line, &room, maps) > 0) {
		/* The kernel shows [vsyscall] in each process, but it is not one of its mappings. */
		uint64_t start = strtoull(line, &after, 16);
		struct mapping one;
		if (strnlen(after, 19) < 19)
			is_right = 0;
		else if (start >> 63)
			one.flags = (after[18] == 'r' ? 1 : 0) | 4;
		else
			is_right = next < mapping_count && (one = mappings[next++]).start == start && one.end == strtoull(after + 1, NULL, 16);
		if (!is_right)
			break;
		*met |= one.flags;
		fputs(line, to);
		if ((one.flags & PROTECTION_KEY) != 0)
			fprintf(to, "ProtectionKey: %llu\n", (one.flags & PROTECTION_KEY) >> 32);
		one.flags &= ~PROTECTION_KEY;
		fputs(FLAGS_LINE, to);
		for (uint64_t left = one.flags; left != 0 && is_right; left &= left - 1) {
			const char *name = names[__builtin_ctzll(left)];
			is_right = name != NULL && fputs(name, to) >= 0 && fputc(' ', to) >= 0;
		}
		fputc('\n', to);
	}
	is_right = is_right && !ferror(maps) && fflush(to) == 0;
	free(line);
	end(maps);
	if (!is_right)
		mapping_count = 0;
	return is_right;
}

/* Returns a descriptor from which the lines can be read, or -1. */
static int open_lines(int folder, pid_t pid, uint64_t *met)
{
	int lines = memfd_create("smaps", MFD_CLOEXEC);
	FILE *to = lines < 0 ? NULL : fdopen(dup(lines), "w");
	int is_right = to != NULL && write_lines(to, folder, pid, met);
	end(to);
	if (is_right && lseek(lines, 0, SEEK_SET) == 0)
		return lines;
	if (lines >= 0)
		close(lines);
	return -1;
}

int open_short_smaps(int folder)
{
	uint64_t met = 0;
	mapping_count = asked = scanned = 0;
	map_files = -1;
	if (listing.program < 0 && is_on(SHORT_SMAPS))
		does_not_apply(SHORT_SMAPS, "this kernel cannot list mappings with BPF, or numbers their flags otherwise");
	pid_t pid = listing.program < 0 ? 0 : process_of(folder);
	if (pid == 0)
		return -1;
	int lines = open_lines(folder, pid, &met);
	unguarded = lines >= 0 && (trusted & ~met & MAY_HAVE_GUARDS) != 0 ? pid : 0;
	has_keys = (met & PROTECTION_KEY) != 0;
	if (lines >= 0 && (met & ~trusted) == 0)
		return lines;
	does_not_apply(SHORT_SMAPS, "a mapping has a flag that is not known");
	if (lines >= 0)
		close(lines);
	return -1;
}

int note_map_files(int descriptor)
{
	return map_files = descriptor;
}

/* Returns NULL unless `folder` is the process's map_files. CRIU goes through the mappings in their order. */
static const struct mapping *mapping_named(int folder, const char *name)
{
	char *after;
	if (folder != map_files || folder < 0)
		return NULL;
	const uint64_t start = strtoull(name, &after, 16);
	if (*after != '-')
		return NULL;
	while (asked < mapping_count && mappings[asked].start < start)
		asked += 1;
	const struct mapping *found = asked < mapping_count ? &mappings[asked] : NULL;
	return found != NULL && found->start == start && found->end == strtoull(after + 1, &after, 16) && *after == 0 ? found : NULL;
}

int has_no_file(int folder, const char *name)
{
	const struct mapping *mapping = mapping_named(folder, name);
	return mapping != NULL && mapping->file == 0;
}

/* CRIU reads only the mode of a link in map_files. */
int stat_mapped_file(int folder, const char *name, struct stat64 *found, int flags)
{
	const struct mapping *mapping = flags == AT_SYMLINK_NOFOLLOW ? mapping_named(folder, name) : NULL;
	if (mapping == NULL)
		return NEXT(fstatat64)(folder, name, found, flags);
	*found =
	    (struct stat64){ .st_mode = S_IFLNK | (mapping->mode & FOR_READING ? S_IRUSR : 0) | (mapping->mode & FOR_WRITING ? S_IWUSR : 0) };
	if (mapping->file == 0)
		errno = ENOENT;
	return mapping->file == 0 ? -1 : 0;
}

/* The kernel gives a mapping its anon_vma when the process first writes to it. */
enum use use_of_mapping(uint64_t start, uint64_t end)
{
	while (scanned < mapping_count && mappings[scanned].start < start)
		scanned += 1;
	const struct mapping *found = scanned < mapping_count ? &mappings[scanned] : NULL;
	if (found == NULL || found->start != start || found->end != end || (found->flags & (MAY_SHARE | SPECIAL)) != 0)
		return UNKNOWN;
	if (found->own_pages == 0)
		return UNWRITTEN;
	/* CRIU takes the content of unreadable mappings even if there is a parent, so it must find pages that really exist. */
	return found->flags & READABLE ? WRITTEN : UNKNOWN;
}

int has_plain_mappings(void)
{
	return unguarded != 0 && !has_keys;
}

pid_t process_without_guards(void)
{
	return unguarded;
}

static int next_flags(FILE *file, char *line, int room)
{
	while (fgets(line, room, file) != NULL)
		if (strncmp(line, FLAGS_LINE, strlen(FLAGS_LINE)) == 0)
			return 1;
	return 0;
}

static int is_right_for_self(uint64_t *met)
{
	char one[256], other[256];
	int folder = open("/proc/self", O_PATH | O_CLOEXEC);
	FILE *made = read_from(open_lines(folder, getpid(), met)), *real = fopen("/proc/self/smaps", "re");
	int is_right = made != NULL && real != NULL;
	while (is_right && next_flags(real, one, sizeof(one)))
		is_right = next_flags(made, other, sizeof(other)) && strcmp(one, other) == 0;
	end(made);
	end(real);
	close(folder);
	return is_right;
}

void prepare_short_smaps(void)
{
	static const int advice[] = { MADV_SEQUENTIAL, MADV_RANDOM,     MADV_DONTFORK,  MADV_DONTDUMP, MADV_WIPEONFORK,
		                          MADV_HUGEPAGE,   MADV_NOHUGEPAGE, MADV_MERGEABLE, INSTALL_GUARD };
	const size_t count = sizeof(advice) / sizeof(*advice), bytes = (count + 2) * PAGE;
	uint64_t met = 0;
	if (!is_on(SHORT_SMAPS))
		return;
	char *pages = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
	if (pages == MAP_FAILED)
		return;
	/* A call fails if the kernel lacks that flag, but then no container can have it either. */
	for (size_t i = 0; i < count; i += 1)
		madvise(pages + i * PAGE, PAGE, advice[i]);
	mlock(pages + count * PAGE, PAGE);
	mmap(pages + bytes - PAGE, PAGE, PROT_READ | PROT_WRITE, DROPPABLE | MAP_ANONYMOUS | MAP_FIXED, -1, 0);
	if (load_listing(&listing, LIST_MAPPINGS, paths, sizeof(paths) / sizeof(*paths)) && !is_right_for_self(&met)) {
		close(listing.program);
		listing.program = -1;
	}
	mapping_count = 0;
	trusted |= met;
	munmap(pages, bytes);
}
