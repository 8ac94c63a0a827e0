/*
 * Carries the page cache of a container's files to another host, as a list of pages (warm.h).
 *
 *   godwit-warm list TREE...                   Prints which pages of the files in these folders are cached.
 *   godwit-warm read BYTES PROCS... -- TREE... Reads the pages that the list on its input names, and prints how many bytes
 *                                              that has added to the cache. It stops before they exceed BYTES.
 *
 * A cached page counts for the cgroup of its first reader, so the reader joins the cgroups whose cgroup.procs are given.
 */
#include "warm.h"

#include <err.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <unistd.h>

static void put(const char *path, const char *text)
{
	int file = open(path, O_WRONLY);
	if (file < 0 || write(file, text, strlen(text)) < 0)
		err(1, "cannot write to %s", path);
	close(file);
}

int main(int count, char **words)
{
	/* The next agent would not know this process. If the agent has died already, the input ends early. */
	prctl(PR_SET_PDEATHSIG, SIGKILL);
	note_leases();
	if (count > 1 && strcmp(words[1], "list") == 0)
		list_trees(words + 2, count - 2);
	else if (count > 3 && strcmp(words[1], "read") == 0) {
		int at = 3;
		/* The container's own processes come first, also when its memory runs out. */
		setpriority(PRIO_PROCESS, 0, 5);
		put("/proc/self/oom_score_adj", "1000");
		for (; at < count - 1 && strcmp(words[at], "--") != 0; at += 1)
			put(words[at], "0");
		read_list(words + at + 1, count - at - 1, strtoull(words[2], NULL, 10) / PAGE);
	} else
		errx(2, "usage: godwit-warm list|read ...");
	return 0;
}
