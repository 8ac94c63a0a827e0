/*
 * Gives a volume with XFS what btrfs has built in: snapshots, and the differences between them. A snapshot is a tree of
 * folders whose files share their blocks with the live ones. NOTES is a folder for the tables of origins.c.
 *
 *   godwit-trees mirror NOTES live|still FROM TO   Makes the tree TO equal to FROM, and prints the version of FROM.
 *   godwit-trees version NOTES TREE                Prints a word that changes whenever the tree does.
 *   godwit-trees send NOTES TREE NAME UUID TRANSACTION [the same four of its parent]
 *                                                  Writes the stream that `btrfs send` would.
 *   godwit-trees receive TREE [PARENT]             Applies such a stream to a mirror of its parent, or to an empty folder.
 *   godwit-trees usage TREE...                     Prints how many bytes these trees take together.
 *
 * Because the streams are the same, two copies of one volume may have different file systems.
 */
#include "trees.h"

#include <err.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>

_Static_assert(__BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__, "numbers are put into the stream as they are in memory");

void *checked(void *memory)
{
	if (memory == NULL)
		err(1, "no memory");
	return memory;
}

int open_folder(const char *path)
{
	int folder = open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW);
	if (folder < 0)
		err(1, "cannot open %s", path);
	return folder;
}

int main(int count, char **words)
{
	const char *job = count > 1 ? words[1] : "";
	prctl(PR_SET_PDEATHSIG, SIGKILL);
	/* A comparison has two descriptors open for each level of folders. */
	struct rlimit descriptors;
	if (getrlimit(RLIMIT_NOFILE, &descriptors) == 0)
		setrlimit(RLIMIT_NOFILE, &(struct rlimit){ descriptors.rlim_max, descriptors.rlim_max });

	if (strcmp(job, "mirror") == 0 && count == 6)
		mirror(words[2], words[4], words[5], strcmp(words[3], "live") == 0);
	else if (strcmp(job, "version") == 0 && count == 4)
		print_version(words[2], words[3]);
	else if (strcmp(job, "send") == 0 && (count == 7 || count == 11))
		send_tree(words[2], words + 3, count == 11 ? words + 7 : NULL);
	else if (strcmp(job, "receive") == 0 && (count == 3 || count == 4))
		receive_tree(words[2], words[3]);
	else if (strcmp(job, "usage") == 0 && count > 2)
		print_usage(words + 2, count - 2);
	else
		errx(2, "usage: godwit-trees mirror|version|send|receive|usage ...");
	if (fflush(stdout) != 0)
		err(1, "cannot write");
	return 0;
}
