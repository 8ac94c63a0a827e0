/* The library in CRIU reads a process's maps, smaps, status, limits, timers, children and fdinfo. */
#include "fuzz.h"

#include "criu/corrections/limits.c"
#include "criu/corrections/mappings.c"
#include "criu/corrections/shared-code.c"
#include "criu/corrections/timers.c"
#include "criu/shortcuts/epoll.c"
#include "criu/shortcuts/smaps.c"
#include "criu/tasks.c"
#include "criu/crowd/hide.c"

int is_on(enum change change)
{
	return 1;
}

void report(const char *format, ...)
{
	puts(format);
}

void *list(const struct listing *listing, pid_t pid, size_t *rows)
{
	static struct mapping one = { 0x1000, 0x2000, READABLE };
	*rows = 1;
	return &one;
}

void seed(void)
{
	puts("1000-2000 r-xs 00000000 00:01 7 /a name\nffffffffff600000-ffffffffff601000 --xp 00000000 00:00 0\n"
	     "Max file size             unlimited 5\nProtectionKey: 1\nVmFlags: rd sl\nnotify: signal/tid.0\n-1\n"
	     "tfd: 5 events: 19 data: 5 pos:0 ino:2a sdev:8\nTgid:\t70\nNSpid:\t70\t7\nSigIgn:\t10");
}

void fuzz(const char *input, size_t bytes)
{
	char *text = input_text();
	hidden = (struct hidden_list){ (struct hidden[]){ { HIDDEN_STACKS, 0, 0x1000, 0x3000 }, { HIDDEN_WATCH, 8, 0x2a } }, 2 };
	/* Each line is copied, because the buffer of getline() would hide a read beyond its end. */
	for (const char *line; (line = strsep(&text, "\n")) != NULL;) {
		examine_line(&(struct examination){ .pagemap = 0 }, strdup(line));
		show_mapping(strdup(line), stdout);
		show_watch(strdup(line), stdout);
	}
	filtered(open_input(), ' ', show_inner_child);
	write_lines(stdout, -1, 0, &(uint64_t){ 0 });
	find_place(0, 0x1000);
	read_limit(0, RLIMIT_FSIZE, &(struct rlimit){ 0 });
	read_watched(0, 0);
	status_of_task(0);
	without_main_thread(-1, open_input());
}
