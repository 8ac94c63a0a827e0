/*
 * Applies a stream to a tree. The stream comes from another host, so the tree is this process's root, and the parent is
 * only read.
 */
#include "trees.h"

#include <err.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <linux/openat2.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <unistd.h>

static void share(int tree, const struct argument *arguments)
{
	static char from[PATH_MAX], path[PATH_MAX];
	struct open_how how = { .flags = O_RDONLY | O_NONBLOCK, .resolve = RESOLVE_BENEATH | RESOLVE_NO_SYMLINKS };
	int source = syscall(SYS_openat2, tree, path_argument(arguments, CLONE_PATH, from), &how, sizeof how);
	if (source < 0)
		err(1, "cannot open /%s to share its blocks", from);
	struct file_clone_range range = {
		source,
		number_argument(arguments, CLONE_OFFSET),
		number_argument(arguments, CLONE_LEN),
		number_argument(arguments, FILE_OFFSET),
	};
	if (ioctl(opened_for_writing(path_argument(arguments, PATH, path)), FICLONERANGE, &range) != 0)
		err(1, "cannot share the blocks of /%s with /%s", from, path);
	close(source);
}

static void note_command(enum command command, const struct argument *arguments)
{
	static char path[PATH_MAX];
	struct stat status;
	bool is_new = note_edit(path_argument(arguments, PATH, path));
	if (command == RENAME || command == LINK || (is_new && lstat(path, &status) == 0 && IS_LINKED(&status)))
		note_unknown_edits();
}

void receive_tree(const char *path, const char *parent_path)
{
	int tree = open_folder(path), parent = parent_path == NULL ? -1 : open_folder(parent_path);
	if (fchdir(tree) != 0 || chroot(".") != 0)
		err(1, "cannot enter %s", path);
	/* Files that the stream changes must get a new ctime, so that they no longer match the table of origins. */
	wait_for_tick();

	const struct argument *arguments;
	unsigned char uuid[UUID_BYTES];
	read_head();
	if (read_command(&arguments) != (parent < 0 ? SUBVOL : SNAPSHOT))
		errx(1, "the stream does not begin with its snapshot");
	memcpy(uuid, argument(arguments, UUID, UUID_BYTES)->data, UUID_BYTES);
	for (enum command command; (command = read_command(&arguments)) != END;) {
		note_command(command, arguments);
		if (command == CLONE)
			share(memcmp(uuid, argument(arguments, CLONE_UUID, UUID_BYTES)->data, UUID_BYTES) == 0 ? tree : parent, arguments);
		else
			apply(command, arguments);
	}
	if (getchar() != EOF)
		errx(1, "the stream goes on after its end");
	if (syncfs(tree) != 0)
		err(1, "cannot write to the disk");
}
