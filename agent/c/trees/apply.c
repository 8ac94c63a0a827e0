/* Carries out commands on the tree in the working folder. */
#include "trees.h"

#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/xattr.h>
#include <unistd.h>

/* Writeback starts after this many bytes. One large sync at the end would hold up other containers' commits. */
#define WRITTEN_AHEAD_BYTES (8 << 20)
/* Attributes with this prefix are settings of btrfs, and no part of a file. */
#define OF_BTRFS "btrfs."
#define LONGEST_LINK_BYTES 1023

static int opened = -1;
static char opened_path[PATH_MAX];

static void close_opened(void)
{
	if (opened >= 0 && close(opened) != 0)
		err(1, "cannot write /%s", opened_path);
	opened = -1;
}

int opened_for_writing(const char *path)
{
	if (opened >= 0 && strcmp(path, opened_path) == 0)
		return opened;
	close_opened();
	struct stat status;
	if ((opened = open(path, O_WRONLY | O_NOFOLLOW | O_NONBLOCK)) < 0 || fstat(opened, &status) != 0)
		err(1, "cannot open /%s", path);
	if (!S_ISREG(status.st_mode))
		errx(1, "/%s is no regular file", path);
	strcpy(opened_path, path);
	return opened;
}

static int write_data(const char *path, uint64_t offset, const struct argument *data)
{
	static size_t unwritten;
	int file = opened_for_writing(path);
	for (size_t done = 0; done < data->bytes;) {
		ssize_t written = pwrite(file, (const char *)data->data + done, data->bytes - done, offset + done);
		if (written < 0)
			return -1;
		done += written;
	}
	if ((unwritten += data->bytes) < WRITTEN_AHEAD_BYTES)
		return 0;
	unwritten = 0;
	if (sync_file_range(file, 0, 0, SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE) != 0)
		return -1;
	/* The live files will have a page cache of their own, so these pages would only push out those of other containers. */
	posix_fadvise(file, 0, 0, POSIX_FADV_DONTNEED);
	return 0;
}

/* A btrfs stream creates each entry in the top folder, whose ACL it must not inherit. Its own ACL is set later. */
static int made(int result, const char *path)
{
	if (result == 0 && lgetxattr(".", "system.posix_acl_default", NULL, 0) > 0) {
		lremovexattr(path, "system.posix_acl_access");
		lremovexattr(path, "system.posix_acl_default");
	}
	return result;
}

static struct timespec time_argument(const struct argument *arguments, enum key key)
{
	struct time time;
	memcpy(&time, argument(arguments, key, sizeof time)->data, sizeof time);
	return (struct timespec){ time.seconds, time.nanoseconds };
}

/* Returns -1 and sets errno if it fails. */
static int carry_out(enum command command, const char *path, const struct argument *arguments)
{
	static char other[PATH_MAX];
	uint32_t mode;
#define GIVEN(key) number_argument(arguments, key)
	switch (command) {
	case MKFILE:
		return made(mknod(path, S_IFREG | 0600, 0), path);
	case MKDIR:
		return made(mkdir(path, 0700), path);
	case MKNOD:
		return made(mknod(path, (GIVEN(MODE) & S_IFMT) | 0600, GIVEN(RDEV)), path);
	case MKFIFO:
	case MKSOCK:
		return made(mknod(path, (command == MKFIFO ? S_IFIFO : S_IFSOCK) | 0600, 0), path);
	case SYMLINK:
		if (strlen(path_argument(arguments, PATH_LINK, other)) > LONGEST_LINK_BYTES)
			errx(1, "XFS takes no symbolic link of more than %d bytes: /%s", LONGEST_LINK_BYTES, path);
		return symlink(other, path);
	case RENAME:
		close_opened();
		return rename(path, path_argument(arguments, PATH_TO, other));
	case LINK:
		return link(path_argument(arguments, PATH_LINK, other), path);
	case UNLINK:
		close_opened();
		return unlink(path);
	case RMDIR:
		return rmdir(path);
	case SET_XATTR:
	case REMOVE_XATTR: {
		const char *name = path_argument(arguments, XATTR_NAME, other);
		if (strncmp(name, OF_BTRFS, strlen(OF_BTRFS)) == 0)
			return 0;
		if (command == REMOVE_XATTR)
			return lremovexattr(path, name) != 0 && errno != ENODATA ? -1 : 0;
		const struct argument *value = argument(arguments, XATTR_DATA, 0);
		return lsetxattr(path, name, value->data, value->bytes, 0);
	}
	case WRITE:
		return write_data(path, GIVEN(FILE_OFFSET), argument(arguments, DATA, 0));
	case TRUNCATE:
		return ftruncate(opened_for_writing(path), GIVEN(SIZE));
	case FALLOCATE:
		memcpy(&mode, argument(arguments, FALLOCATE_MODE, sizeof mode)->data, sizeof mode);
		return fallocate(opened_for_writing(path), mode, GIVEN(FILE_OFFSET), GIVEN(SIZE));
	case CHMOD:
		return chmod(path, GIVEN(MODE) & 07777);
	case CHOWN:
		return lchown(path, GIVEN(UID), GIVEN(GID));
	case UTIMES:
		return utimensat(AT_FDCWD, path, (struct timespec[]){ time_argument(arguments, ATIME), time_argument(arguments, MTIME) },
		                 AT_SYMLINK_NOFOLLOW);
	case FILEATTR:
		/* `btrfs receive` leaves these flags out, too. */
		return 0;
	default:
		errx(1, "the stream has an unknown command (%d)", command);
	}
}

void apply(enum command command, const struct argument *arguments)
{
	static char path[PATH_MAX];
	if (path_argument(arguments, PATH, path)[0] == '\0')
		strcpy(path, ".");
	if (carry_out(command, path, arguments) != 0)
		err(1, "cannot change /%s (command %d)", path, command);
}
