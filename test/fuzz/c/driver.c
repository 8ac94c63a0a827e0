/*
 * gcc has no libFuzzer. This one changes inputs at random, and keeps those that reach new code (-fsanitize-coverage=trace-pc).
 *
 *   TARGET FILE SEED RUNS SECONDS   Fuzzes until either limit is reached, and writes a failing input to FILE.
 *   TARGET FILE                     Checks that input.
 */
#include "fuzz.h"

#include <err.h>
#include <sys/param.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <time.h>

enum { MAX_BYTES = 16384, MAX_KEPT = 2048, EDGES = 1 << 14, REFUSED = 1, CPU_SECONDS = 2, WAITING_SECONDS = 60 };

static struct input {
	size_t bytes;
	char data[MAX_BYTES];
} input, *kept;
static size_t kept_count;
static unsigned char *hits;

const char *__asan_default_options(void)
{
	return "detect_leaks=0:exitcode=99:max_allocation_size_mb=256";
}

const char *__ubsan_default_options(void)
{
	return "exitcode=99:print_stacktrace=1";
}

void __sanitizer_cov_trace_pc(void)
{
	static uintptr_t before;
	const uintptr_t place = (uintptr_t)__builtin_return_address(0);
	if (hits != NULL)
		hits[(place ^ before) % EDGES] += 1;
	before = place * 31;
}

void draw(void *into, size_t bytes)
{
	static size_t at;
	const size_t there = MIN(bytes, input.bytes - at);
	memcpy(memset(into, 0, bytes), input.data + at, there);
	at += there;
}

int check_readable(const void *data, size_t bytes)
{
	free(memcpy(malloc(bytes), data, bytes));
	return 0;
}

int open_input(void)
{
	const int file = memfd_create("input", 0);
	return pwrite(file, input.data, input.bytes, 0) < 0 ? -1 : file;
}

char *input_text(void)
{
	return strndup(input.data, input.bytes);
}

static size_t below(size_t limit)
{
	return limit == 0 ? 0 : (size_t)random() % limit;
}

static void insert(size_t at, const char *data, size_t bytes)
{
	bytes = MIN(bytes, MAX_BYTES - input.bytes);
	memmove(input.data + at + bytes, input.data + at, input.bytes - at);
	memcpy(input.data + at, data, bytes);
	input.bytes += bytes;
}

static void mutate(void)
{
	const struct input *other = &kept[below(kept_count)];
	const size_t at = below(input.bytes), left = input.bytes - at, from = below(other->bytes), width = 1 << below(4);
	const size_t cut = MIN(left, 4 * width);
	const uint64_t near_power = (1ULL << below(8 * width)) - below(2), number = below(3) ? near_power : -near_power;
	char digits[24];
	switch (below(9)) {
	case 0:
		input.data[at] = below(2) ? (char)random() : input.data[at] + (char)below(17) - 8;
		break;
	case 1:
		input.bytes = at;
		break;
	case 2:
		memmove(input.data + at, input.data + at + cut, left - cut);
		input.bytes -= cut;
		break;
	case 3:
		insert(at, other->data + from, below(other->bytes - from + 1));
		break;
	case 4:
		insert(at, digits, sprintf(digits, below(2) ? "%ld" : "%lx", number));
		break;
	case 5:
		for (size_t times = 1 << below(11); times > 0; times -= 1)
			insert(at, other->data + from, MIN(width, other->bytes - from));
		break;
	default:
		memcpy(input.data + at - (below(4) ? at % width : 0), &number, MIN(left, width));
	}
}

static void check(void)
{
	dup2(open_input(), 0);
	fuzz(memcpy(malloc(input.bytes), input.data, input.bytes), input.bytes);
}

/* Returns the child's exit code, or 128 and its signal. */
static int in_child(void (*work)(void), int output)
{
	int status;
	const pid_t child = fork();
	if (child == 0) {
		setrlimit(RLIMIT_CPU, &(struct rlimit){ CPU_SECONDS, CPU_SECONDS });
		setrlimit(RLIMIT_CORE, &(struct rlimit){ 0, 0 });
		alarm(WAITING_SECONDS);
		dup2(output, 1);
		dup2(output, 2);
		work();
		_exit(fflush(stdout));
	}
	if (child < 0 || waitpid(child, &status, 0) < 0)
		err(2, "cannot start a process");
	return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

/* An edge also counts as new if it was taken about twice as often as before. */
static int has_new_edges(void)
{
	static unsigned char seen[EDGES];
	int is_new = 0;
	for (size_t at = 0; at < EDGES; at += 1)
		if (hits[at] != 0) {
			const int size = 1 << (31 - __builtin_clz(hits[at]));
			is_new |= size & ~seen[at];
			seen[at] |= size;
			hits[at] = 0;
		}
	return is_new;
}

FILE *__real_fopen(const char *path, const char *mode);

static FILE *must_open(const char *path, const char *mode)
{
	FILE *file = __real_fopen(path, mode);
	if (file == NULL)
		err(2, "cannot open %s", path);
	return file;
}

int main(int count, char **words)
{
	if (count == 2) {
		input.bytes = fread(input.data, 1, MAX_BYTES, must_open(words[1], "r"));
		return in_child(check, 2) > REFUSED;
	}
	const int first = memfd_create("seed", 0), nowhere = fileno(must_open("/dev/null", "w"));
	if (count != 5 || in_child(seed, first) != 0)
		errx(2, "usage: TARGET FILE [SEED RUNS SECONDS]");
	input.bytes = pread(first, input.data, MAX_BYTES, 0);
	/* A fork copies no page tables of shared memory. */
	kept = mmap(NULL, MAX_KEPT * sizeof(*kept), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	hits = mmap(NULL, EDGES, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	srandom(atoi(words[2]));
	long runs = 0;
	for (const time_t end = time(NULL) + atol(words[4]); runs < atol(words[3]) && time(NULL) < end; runs += 1) {
		if (in_child(check, nowhere) > (runs == 0 ? 0 : REFUSED)) {
			fwrite(input.data, 1, input.bytes, must_open(words[1], "w"));
			errx(1, "input %ld ends with code %d", runs, in_child(check, 2));
		}
		if (has_new_edges() && kept_count < MAX_KEPT)
			kept[kept_count++] = input;
		input = kept[below(kept_count)];
		for (size_t changes = 1 << below(3); changes > 0; changes -= 1)
			mutate();
	}
	return printf("%ld inputs, of which %zu reached new code", runs, kept_count) < 0;
}
