/*
 * holder [--enter=ROOT] [--seed=N --all --only=KIND,… --without=KIND,… --crowd --slowness=N]
 *
 * Holds some kinds of state, or with --all each once, and prints "ready". At SIGUSR1 it checks about half of them and starts
 * others in their place, and at SIGUSR2 it checks all. It then prints "checked N", and for each kind how often it passed and how
 * often it was skipped. A difference is a line that begins with "WRONG". With --crowd, kinds run as siblings and in threads.
 */
#include "holder.h"

#include <limits.h>
#include <linux/futex.h>
#include <sys/mount.h>

enum { MAX_KINDS = 100, AT_ONCE = 10, SIBLINGS = 6, IDLE_THREADS = 10, NOT_OFFERED = 3, PATIENCE_S = 30 };

static struct kind {
	const char *name;
	void (*run)(void);
	int right, lacking;
} kinds[MAX_KINDS];
static int kind_count;

/* All processes share these. */
static volatile struct place {
	struct kind *kind;
	pid_t pid;
	int is_ready, is_released, standing;
} *places, *own;

int is_self_test;
long slowness = 1;
static int has_crowd;

void add_kind(const char *name, void (*run)(void))
{
	char *dashed = strdup(name);
	for (char *at; (at = strchr(dashed, '_')) != NULL;)
		*at = '-';
	kinds[kind_count++] = (struct kind){ dashed, run, 0, 0 };
}

/* The self-test has no pipe for a restored copy. Its file is reopened for each line: CRIU refuses an open file that has grown. */
static void say(const char *line)
{
	const int file = is_self_test ? open("/out", O_WRONLY | O_APPEND) : dup(STDOUT_FILENO);
	dprintf(file, "%s\n", line);
	close(file);
}

void wrong(const char *what, int line)
{
	char words[600];
	snprintf(words, sizeof(words), "WRONG %s, line %d: %s (last error: %m)", own == NULL ? "holder" : own->kind->name, line, what);
	say(words);
	_exit(1);
}

/* --- in the process of a kind --- */

int goes_on(void)
{
	own->is_ready = 1;
	return !own->is_released;
}

void stand_by(void)
{
	__atomic_add_fetch(&own->standing, 1, __ATOMIC_SEQ_CST);
	while (!own->is_released)
		syscall(SYS_futex, &own->is_released, FUTEX_WAIT, 0, NULL);
}

void hold(void)
{
	goes_on();
	stand_by();
}

int in_child(void)
{
	const int before = own->standing;
	const pid_t child = fork();
	MUST(child >= 0);
	while (child != 0 && own->standing == before)
		usleep(1000);
	return child == 0;
}

void needs(int is_offered)
{
	if (is_offered)
		return;
	goes_on();
	exit(NOT_OFFERED);
}

static void *idle(void *unused)
{
	for (;;)
		pause();
	return unused;
}

static void *run_kind(void *unused)
{
	sigset_t none;
	sigemptyset(&none);
	pthread_sigmask(SIG_SETMASK, &none, NULL);
	own->kind->run();
	for (int status; TEMP_FAILURE_RETRY(wait(&status)) > 0;)
		MUST(status == 0);
	exit(0);
	return unused;
}

/* Processes with another umask are no siblings. */
static void start(int at, struct kind *kind, int is_in_thread)
{
	const unsigned int seed = (unsigned int)random();
	places[at] = (struct place){ .kind = kind };
	const pid_t pid = fork();
	MUST(pid >= 0);
	if (pid != 0) {
		places[at].pid = pid;
		return;
	}
	own = &places[at];
	srandom(seed);
	umask(has_crowd ? 0 : at % 0100);
	if (!is_in_thread)
		run_kind(NULL);
	for (int count = 0; count < IDLE_THREADS; count += 1)
		start_thread(idle, NULL);
	start_thread(run_kind, NULL);
	idle(NULL);
}

/* --- in the first process --- */

#define WITHIN_PATIENCE(condition) \
	for (long looks = 0; !(condition); usleep(2000 * slowness)) \
	MUST(++looks < PATIENCE_S * 500 && "it hangs")

static void fill(int count, int takes_all)
{
	struct kind *of_siblings = &kinds[below(kind_count)];
	for (int at = 0; at < count; at += 1) {
		const int is_sibling = has_crowd && at >= count - SIBLINGS;
		if (places[at].pid == 0)
			start(at, is_sibling ? of_siblings : &kinds[takes_all ? at : below(kind_count)], has_crowd && !is_sibling && below(3) == 0);
	}
	for (own = places; own < places + count; own += 1)
		WITHIN_PATIENCE(own->is_ready);
}

static void check(int count, int takes_all)
{
	for (int at = 0; at < count; at += 1) {
		places[at].is_released = takes_all || below(2) == 0 || (has_crowd && at >= count - SIBLINGS);
		syscall(SYS_futex, &places[at].is_released, FUTEX_WAKE, INT_MAX);
	}
	for (own = places; own < places + count; own += 1) {
		int status;
		if (!own->is_released)
			continue;
		WITHIN_PATIENCE(waitpid(own->pid, &status, WNOHANG) > 0);
		if (WIFSIGNALED(status))
			wrong(strsignal(WTERMSIG(status)), __LINE__);
		MUST(status == 0 || WEXITSTATUS(status) == NOT_OFFERED);
		*(status == 0 ? &own->kind->right : &own->kind->lacking) += 1;
		own->pid = 0;
	}
}

static void say_counts(int round)
{
	char line[MAX_KINDS * 64];
	int length = sprintf(line, "checked %d", round);
	for (int at = 0; at < kind_count; at += 1)
		length += sprintf(line + length, " %s=%d/%d", kinds[at].name, kinds[at].right, kinds[at].lacking);
	say(line);
}

/* Sets up a container in the namespaces in which the holder was started, and executes the holder again inside. */
static void enter(const char *root, char **words)
{
	MUST(setsid() > 0 && mount(root, root, NULL, MS_BIND, NULL) == 0 && chdir(root) == 0);
	MUST(mount("proc", "proc", "proc", 0, NULL) == 0 && mount("devpts", "dev/pts", "devpts", 0, "ptmxmode=666") == 0);
	MUST(syscall(SYS_pivot_root, ".", ".") == 0 && umount2(".", MNT_DETACH) == 0 && close_range(0, ~0U, 0) == 0);
	MUST(open("/dev/null", O_RDWR) == 0 && dup2(0, 1) == 1 && dup2(0, 2) == 2);
	words[1] = "--self-test";
	MUST(execve("/holder", words, NULL) == 0);
}

/* Returns what follows the flag, or `otherwise`. */
static const char *flag(char **words, const char *name, const char *otherwise)
{
	while (*++words != NULL)
		if (strncmp(*words, name, strlen(name)) == 0)
			return *words + strlen(name);
	return otherwise;
}

static int is_listed(const char *name, const char *list)
{
	for (char *rest = strdupa(list), *word; (word = strsep(&rest, ",")) != NULL;)
		if (strcmp(word, name) == 0)
			return 1;
	return 0;
}

static void choose_kinds(const char *only, const char *without)
{
	const int all = kind_count;
	kind_count = 0;
	for (int at = 0; at < all; at += 1)
		if ((only == NULL ? strncmp(kinds[at].name, "refused-", 8) != 0 : is_listed(kinds[at].name, only)) &&
		    !is_listed(kinds[at].name, without))
			kinds[kind_count++] = kinds[at];
	if (kind_count == 0)
		add_kind("nothing", hold);
}

int main(int argc, char **words)
{
	sigset_t signals;
	if (argc > 1 && flag(words, "--enter=", NULL) != NULL)
		enter(flag(words, "--enter=", NULL), words);
	is_self_test = flag(words, "--self-test", NULL) != NULL;
	has_crowd = flag(words, "--crowd", NULL) != NULL;
	slowness = atol(flag(words, "--slowness=", "1"));
	srandom((unsigned int)atol(flag(words, "--seed=", "1")));
	choose_kinds(flag(words, "--only=", NULL), flag(words, "--without=", ""));
	const int takes_all = flag(words, "--all", NULL) != NULL;
	const int count = (takes_all ? kind_count : AT_ONCE) + (has_crowd ? SIBLINGS : 0);

	MUST(chdir("/work") == 0 && sigfillset(&signals) == 0 && sigprocmask(SIG_SETMASK, &signals, NULL) == 0);
	places = map_page(MAP_SHARED, -1);
	fill(count, takes_all);
	say("ready");
	for (int round = 1;;) {
		/* The timeout ends the holder if the self-test's agent has died. */
		const int signal = sigtimedwait(&signals, NULL, is_self_test ? &(struct timespec){ 10 * PATIENCE_S, 0 } : NULL);
		if (signal == SIGTERM || (signal < 0 && errno == EAGAIN))
			return 0;
		if (signal != SIGUSR1 && signal != SIGUSR2)
			continue;
		check(count, signal == SIGUSR2);
		if (!is_self_test)
			fill(count, takes_all);
		say_counts(round++);
	}
}
