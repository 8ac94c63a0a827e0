/* A restore reads the steps and the connections of a crowd. */
#include "fuzz.h"

/* The first file is the crowd, and the second says that its sibling has no pages. */
static void *next_file(size_t bytes)
{
	static int count;
	void *data = calloc(1, bytes);
	if (count++ == 0)
		draw(data, bytes);
	return data;
}

#define mmap(address, bytes, ...) next_file(bytes)
#define setsockopt(socket, level, name, value, bytes) check_readable(value, bytes)
#define send(socket, data, bytes, flags) (check_readable(data, bytes) + (bytes))
#include "criu/crowd/restore/steps.c"
#include "crowd/tcp.c"

void seed(void)
{
	struct bytes steps = { 0 };
	const struct {
		struct connection connection;
		struct set_option option;
		char queues[8];
	} one = { { .own.any = { AF_INET }, .options = 1, 4, 4, 2 }, { SOL_TCP, TCP_NODELAY } };
	ADD_STEP(&steps, STEP_PROCESS);
	ADD_STEP(&steps, STEP_PLACE);
	ADD_STEP(&steps, STEP_SIBLING);
	ADD_STEP(&steps, STEP_CONTENT);
	add_step_with(&steps, (struct step){ STEP_OPEN }, "/a", 3);
	add_step_with(&steps, (struct step){ STEP_BECOME }, NULL, sizeof(struct thread));
	add_step_with(&steps, (struct step){ STEP_CONNECTION }, &one, sizeof(one));
	fwrite(steps.data, 1, steps.used, stdout);
}

void fuzz(const char *input, size_t bytes)
{
	read_crowd();
	EACH(const struct connection *, it, arrival.connections) {
		set_options(-1, *it);
		set_negotiated(-1, *it);
		fill_queues(-1, *it);
		open_connection(-1, *it);
	}
}
