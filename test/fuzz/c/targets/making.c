/* The tasks that make a crowd name their steps, and send requests to the porter. */
#include "fuzz.h"

#include "crowd/registers.c"
#include "criu/crowd/restore/make.c"
#include "criu/crowd/restore/porter.c"
#include "tasks/tracee.c"

struct arrival arrival;

static struct answers {
	uint64_t address;
	struct request requests[3];
	struct step process, task;
	struct thread thread;
	char registers[FIXED_BYTES + 256];
} it;

void seed(void)
{
	PUT((struct answers){ sizeof(struct making) + sizeof(struct step),
	                      { { 7, 1, 1 }, { 0, 1, 0 } },
	                      .task = { STEP_THREAD, sizeof(it) - offsetof(struct answers, task) } });
}

void fuzz(const char *input, size_t bytes)
{
	static char names[2][64];
	DRAW(it);
	sockets = (int[]){ open_input(), open_input() };
	append(&arrival.connections, NULL, 2 * sizeof(void *));
	append(&arrival.files, &(struct sibling_files){ names, 2 }, sizeof(struct sibling_files));
	for (int at = 0; at < 3; at += 1)
		answer(-1, &it.requests[at], open_input());
	const struct step *step = step_of_task(&(struct maker){ .first = &it.process, .end = (void *)(&it + 1) }, it.address);
	const size_t head = sizeof(*step) + sizeof(struct thread);
	check_readable(step, step->bytes);
	learn_registers();
	unpack_registers(0, (const char *)step + head, step->bytes - head);
}
