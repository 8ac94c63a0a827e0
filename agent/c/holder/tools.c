/* Many kinds share these helpers. */
#include "holder.h"

long below(long bound)
{
	return random() % bound;
}

int64_t clock_ns(clockid_t clock)
{
	struct timespec now;
	MUST(clock_gettime(clock, &now) == 0);
	return now.tv_sec * 1000 * MS + now.tv_nsec;
}

struct timespec span_of(int64_t ns)
{
	return (struct timespec){ ns / (1000 * MS), ns % (1000 * MS) };
}

static void remove_file(int status, void *name)
{
	if (status == 0 && atoi(name) == getpid())
		remove(name);
}

const char *own_name(const char *word)
{
	char *name;
	MUST(asprintf(&name, "%d-%lx-%s", getpid(), random(), word) > 0 && on_exit(remove_file, name) == 0);
	return name;
}

int own_file(const char *word)
{
	const int file = open(own_name(word), O_RDWR | O_CREAT | O_EXCL, 0600);
	MUST(ftruncate(file, PAGE) == 0);
	return file;
}

void *map_page(int flags, int descriptor)
{
	void *page = mmap(NULL, PAGE, PROT_READ | PROT_WRITE, flags | (descriptor < 0 ? MAP_ANONYMOUS : 0), descriptor, 0);
	MUST(page != MAP_FAILED);
	return page;
}

sigset_t block_signal(int signal)
{
	sigset_t set;
	sigemptyset(&set);
	sigaddset(&set, signal);
	pthread_sigmask(SIG_BLOCK, &set, NULL);
	return set;
}

static void do_nothing(int signal)
{
	(void)signal;
}

void interrupt_by(int signal)
{
	MUST(sigaction(signal, &(struct sigaction){ .sa_handler = do_nothing }, NULL) == 0);
}

pthread_t start_thread(void *(*run)(void *), void *argument)
{
	pthread_t thread;
	pthread_attr_t small;
	pthread_attr_init(&small);
	pthread_attr_setstacksize(&small, 64 * PAGE);
	MUST(pthread_create(&thread, &small, run, argument) == 0);
	return thread;
}
