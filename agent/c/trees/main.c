/*
 * Gives a volume with XFS what btrfs has built in: snapshots, and the differences between them. A snapshot is a tree of
 * folders whose files share their blocks with the live ones. NOTES is a folder for the tables of origins.c and sources.c.
 * scope.c explains SHEET, and log.c POSITION.
 *
 *   godwit-trees mirror SHEET NOTES FROM TO        Makes the tree TO equal to the snapshot FROM.
 *   godwit-trees follow SHEET NOTES FROM TO POSITION
 *                                                  Does so for the live tree. Touch NOTES and sync before.
 *   godwit-trees version TREE                      Prints a word that changes whenever the tree does.
 *   godwit-trees unchanged TREE POSITION           Prints the present position if the tree has not changed since, or else 0.
 *   godwit-trees differ SHEET NOTES TREE PARENT    Only fills the sheet.
 *   godwit-trees send SHEET NOTES TREE NAME UUID TRANSACTION [the same four of its parent]
 *                                                  Writes the stream that `btrfs send` would.
 *   godwit-trees receive SHEET TREE [PARENT]       Applies such a stream to a mirror of its parent, or to an empty folder.
 *   godwit-trees usage TREE...                     Prints how many bytes these trees take together.
 *   godwit-trees settle FOLDER                     Empties the log of the folder's file system, if it is long.
 *
 * Because the streams are the same, two copies of one volume may have different file systems.
 */
#include "trees.h"

#include <err.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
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
		mirror_still(words[3], open_sheet(words[2]), words[4], words[5]);
	else if (strcmp(job, "follow") == 0 && count == 7) {
		open_sheet(words[2]);
		mirror_live(words[3], words[4], words[5], strtoull(words[6], NULL, 10));
	} else if (strcmp(job, "version") == 0 && count == 3)
		print_version(words[2]);
	else if (strcmp(job, "unchanged") == 0 && count == 4)
		print_unchanged(words[2], strtoull(words[3], NULL, 10));
	else if (strcmp(job, "differ") == 0 && count == 6)
		list_differences(words[3], open_sheet(words[2]), words[4], words[5]);
	else if (strcmp(job, "send") == 0 && (count == 8 || count == 12))
		send_tree(words[3], open_sheet(words[2]), words + 4, count == 12 ? words + 8 : NULL);
	else if (strcmp(job, "receive") == 0 && (count == 4 || count == 5)) {
		open_sheet(words[2]);
		receive_tree(words[3], words[4]);
	} else if (strcmp(job, "usage") == 0 && count > 2)
		print_usage(words + 2, count - 2);
	else if (strcmp(job, "settle") == 0 && count == 3)
		settle(words[2]);
	else
		errx(2, "usage: godwit-trees mirror|follow|version|unchanged|differ|send|receive|usage|settle ...");
	close_sheet();
	if (fflush(stdout) != 0)
		err(1, "cannot write");
	return 0;
}
