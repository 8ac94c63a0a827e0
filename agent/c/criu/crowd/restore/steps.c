/*
 * Reads the crowd of a dump. It comes from another host, which must gain no privilege beyond the container's. So the
 * steps are validated as far as this code relies on them. The container's own tasks run them, with their own
 * privileges.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../library.h"
#include "../../../crowd/tcp.h"

/* This host's agent has written where each sibling's pages are (agent/migration/crowd/sibling-pages.ts). */
#define PIECES_FILE "godwit-pieces"

/* The names of its files follow, and then its pieces. */
struct pieces_head {
	uint32_t pid, files, pieces, unused;
};

struct piece {
	double address, bytes, offset, file;
};

struct arrival arrival;

struct reader {
	const char *at, *end;
};

static struct reader open_reader(const char *name)
{
	struct stat found;
	const int file = open(name, O_RDONLY | O_CLOEXEC);
	if (file < 0 && errno == ENOENT)
		return (struct reader){ NULL, NULL };
	const char *data =
	    fstat(file, &found) == 0 ? mmap(NULL, (size_t)found.st_size, PROT_READ, MAP_PRIVATE | MAP_POPULATE, file, 0) : MAP_FAILED;
	if (data == MAP_FAILED)
		give_up("cannot read %s: %s", name, strerror(errno));
	close(file);
	return (struct reader){ data, data + found.st_size };
}

static const void *next(struct reader *reader, size_t bytes)
{
	const char *at = reader->at;
	if (bytes > (size_t)(reader->end - at))
		give_up("the list of its crowd is cut short");
	reader->at += bytes;
	return at;
}

static int is_whole(const struct step *step)
{
	const size_t following = step->bytes - sizeof(*step);
	switch (step->kind) {
	case STEP_THREAD:
	case STEP_BECOME:
		return following >= sizeof(struct thread);
	case STEP_MAP:
	case STEP_OPEN:
		return following > 0 && ((const char *)after(step))[-1] == 0;
	case STEP_TIMER:
		return following == sizeof(struct itimerval);
	case STEP_SIBLING:
		return step->value <= MAX_PASSED;
	case STEP_CONNECTION:
		return is_whole_connection(step);
	default:
		return step->kind >= STEP_PROCESS && step->kind < STEP_CONNECTION && step->kind != STEP_READ;
	}
}

/* Only a process may create tasks and connections, and most other steps are valid only in a sibling. */
static int is_in_its_place(enum step_kind kind, int is_in_sibling)
{
	if (kind == STEP_PLACE || kind == STEP_WATCH || kind == STEP_PROTECT || kind == STEP_ADVISE)
		return 1;
	return (kind == STEP_PROCESS || kind == STEP_THREAD || kind == STEP_SIBLING || kind == STEP_CONNECTION) != is_in_sibling;
}

static const struct step *next_step(struct reader *reader, int is_in_sibling)
{
	const struct step *step = next(reader, sizeof(*step));
	if (step->bytes < sizeof(*step) || step->bytes % 8 != 0)
		give_up("a step of its crowd has an invalid length");
	next(reader, step->bytes - sizeof(*step));
	if (!is_whole(step) || !is_in_its_place(step->kind, is_in_sibling) || (arrival.steps.used == 0 && step->kind != STEP_PROCESS))
		give_up("a step of its crowd is invalid (kind %u)", step->kind);
	return step;
}

/* The siblings have the same order in both files only within a family, so each is searched for. */
static struct reader pieces_of(struct reader all, int32_t pid)
{
	for (;;) {
		const struct pieces_head *head = next(&all, sizeof(*head));
		struct sibling_files files = { (void *)next(&all, head->files * sizeof(*files.names)), head->files };
		const char *pieces = next(&all, head->pieces * sizeof(struct piece));
		if (head->pid != (uint32_t)pid)
			continue;
		if (files.count > MAX_PASSED)
			give_up("the pages of process %d lie in too many files", pid);
		append(&arrival.files, &files, sizeof(files));
		return (struct reader){ pieces, all.at };
	}
}

static void add_reads(struct reader *pieces)
{
	while (pieces->at < pieces->end) {
		const struct piece *piece = next(pieces, sizeof(*piece));
		ADD_STEP(&arrival.steps, STEP_READ, .number = (int32_t)piece->file, .start = (uint64_t)piece->address,
		         .length = (uint64_t)piece->bytes, .value = (uint64_t)piece->offset);
	}
}

int read_crowd(void)
{
	struct reader steps = open_reader(CROWD_FILE), pieces = { NULL, NULL };
	if (steps.at == NULL)
		return 0;
	const struct reader all_pieces = open_reader(PIECES_FILE);
	size_t places = 0;
	for (int is_in_sibling = 0; steps.at < steps.end || is_in_sibling;) {
		const struct step *step = next_step(&steps, is_in_sibling);
		const void *following = step + 1;
		if (step->kind == STEP_CONNECTION)
			append(&arrival.connections, &following, sizeof(following));
		else if (step->kind == STEP_CONTENT)
			add_reads(&pieces);
		else
			append(&arrival.steps, step, step->bytes);
		if (step->kind == STEP_SIBLING)
			pieces = pieces_of(all_pieces, step->number);
		if (step->kind == STEP_THREAD || step->kind == STEP_BECOME)
			append(&arrival.ids, &((const struct thread *)following)->settings.id, sizeof(int32_t));
		places += step->kind == STEP_PLACE;
		is_in_sibling = step->kind == STEP_SIBLING || (is_in_sibling && step->kind != STEP_BECOME);
	}
	if (places != COUNT(arrival.connections, void *))
		give_up("its crowd does not have as many connections as descriptors for them");
	return 1;
}
