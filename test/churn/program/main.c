/*
 * churn --seed N [--without KIND,...] [--ballast-pages N] [--pause-us N] [--patience-s N] [--folder PATH] [--shm PATH]
 *
 * It prints "ready" once. After each SIGUSR1, all processes check everything, and it prints "checked N" with the counts
 * of its operations (KIND=DONE/LACKING). At the first difference it prints a line that begins with "WRONG", and stops.
 */
#include "churn.h"

#include <getopt.h>
#include <signal.h>
#include <stdarg.h>
#include <sys/stat.h>

struct options options = { .pause_us = 2500, .patience_s = 15, .folder = "/data", .shm = "/dev/shm" };
struct world *world;
int self;

void lock(void)
{
	while (sem_wait(&world->lock) != 0)
		MUST(errno == EINTR);
}

void unlock(void)
{
	MUST(sem_post(&world->lock) == 0);
}

/* The process keeps the lock and stays, so that everything can be inspected as it was. */
void wrong(const char *format, ...)
{
	char text[512];
	va_list values;
	va_start(values, format);
	vsnprintf(text, sizeof text, format, values);
	va_end(values);
	dprintf(STDOUT_FILENO, "WRONG in process %d during %s: %s\n", getpid(), kinds[current_kind].name, text);
	for (;;)
		pause();
}

static void on_fault(int number, siginfo_t *details, void *)
{
	wrong("signal %d with the code %d at %p", number, details->si_code, details->si_addr);
}

static void on_request(int)
{
	__atomic_add_fetch(&world->asked, 1, __ATOMIC_SEQ_CST);
}

/* Runs one operation and pauses without the lock. The pause keeps the pace of the whole program constant. */
void step(void)
{
	run_any_kind();
	keep_busy();
	int pause_us = below(2 * options.pause_us * world->workers + 1);
	unlock();
	usleep(pause_us);
	lock();
}

void check_process(void)
{
	finish_transfers();
	check_arena();
	check_heap();
}

static void report_when_all_have_answered(void)
{
	static uint32_t reported;
	uint32_t request = world->process[0].answered;
	if (reported == request)
		return;
	for (int slot = 0; slot < PROCESSES; slot++)
		if (world->process[slot].lives && world->process[slot].answered < request)
			return;
	check_files();
	check_direct_file();
	printf("checked %u", reported = request);
	for (int kind = 0; kind < kind_count; kind++)
		if (kinds[kind].weight > 0)
			printf(" %s=%lu/%lu", kinds[kind].name, world->done[kind], world->lacking[kind]);
	printf("\n");
	fflush(stdout);
}

/* Runs the main thread of a process, which holds the lock. */
void work(void)
{
	for (;;) {
		step();
		reap_children();
		uint32_t request = __atomic_load_n(&world->asked, __ATOMIC_SEQ_CST);
		if (world->process[self].answered != request)
			check_process();
		world->process[self].answered = request;
		if (self == 0)
			report_when_all_have_answered();
		else
			exit_if_old();
	}
}

static void read_options(int count, char **words)
{
	static const struct option known[] = {
		{ "seed", required_argument, NULL, 's' },          { "without", required_argument, NULL, 'w' },
		{ "ballast-pages", required_argument, NULL, 'b' }, { "pause-us", required_argument, NULL, 'p' },
		{ "patience-s", required_argument, NULL, 't' },    { "folder", required_argument, NULL, 'f' },
		{ "shm", required_argument, NULL, 'm' },           { NULL, 0, NULL, 0 },
	};
	for (int letter; (letter = getopt_long(count, words, "", known, NULL)) != -1;) {
		switch (letter) {
		case 's':
			options.seed = strtoull(optarg, NULL, 10);
			break;
		case 'b':
			options.ballast_pages = atoi(optarg);
			break;
		case 'p':
			options.pause_us = atoi(optarg);
			break;
		case 't':
			options.patience_s = atoi(optarg);
			break;
		case 'f':
			options.folder = optarg;
			break;
		case 'm':
			options.shm = optarg;
			break;
		case 'w':
			for (char *name; (name = strsep(&optarg, ",")) != NULL;)
				if (*name != '\0' && !switch_off(name))
					wrong("there is no kind of operation named %s", name);
			break;
		default:
			exit(2);
		}
	}
}

int main(int count, char **words)
{
	read_options(count, words);
	seed_random(options.seed);
	MUST((world = mmap(NULL, sizeof *world, READ_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0)) != MAP_FAILED);
	MUST(sem_init(&world->lock, 1, 0) == 0);
	world->process[0].lives = true;
	world->workers = 1;
	struct sigaction fault = { .sa_sigaction = on_fault, .sa_flags = SA_SIGINFO };
	MUST(sigaction(SIGSEGV, &fault, NULL) == 0 && sigaction(SIGBUS, &fault, NULL) == 0);
	MUST(sigaction(SIGUSR1, &(struct sigaction){ .sa_handler = on_request, .sa_flags = SA_RESTART }, NULL) == 0);
	MUST(mkdir(options.folder, 0700) == 0 || errno == EEXIST);
	open_heap();
	open_arena();
	create_files();
	create_direct_file();
	printf("ready\n");
	fflush(stdout);
	work();
}
