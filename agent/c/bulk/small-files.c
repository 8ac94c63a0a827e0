/*
 * Reads and writes many small files of one folder in one call, for agent/runtime/layer/small-files.ts. That file checks
 * what comes from another host. Each of the names ends with a null byte.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#define SMALL_BYTES (128 * 1024)
#define NS_A_SECOND 1000000000LL
/* Every file has this attribute on a host with SELinux, and it is never copied. */
#define LABEL "security.selinux"

struct __attribute__((packed)) file {
	int64_t modified_ns;
	uint32_t bytes, mode, uid, gid;
};

/* Identifies the version of a file that the source has read. */
struct origin {
	uint64_t name_index, inode, changed_ns;
};

static bool fits_ns(struct timespec time)
{
	return time.tv_sec >= 0 && time.tv_sec < INT64_MAX / NS_A_SECOND;
}

static int64_t ns_of(struct timespec time)
{
	return time.tv_sec * NS_A_SECOND + time.tv_nsec;
}

/* A plain file is small, and has one name and no holes. */
static bool is_plain(const struct stat *status)
{
	return S_ISREG(status->st_mode) && status->st_nlink == 1 && status->st_size <= SMALL_BYTES &&
	       status->st_blocks * S_BLKSIZE >= status->st_size && fits_ns(status->st_mtim) && fits_ns(status->st_ctim);
}

static bool has_attributes(int file)
{
	char list[sizeof LABEL];
	ssize_t bytes = flistxattr(file, list, sizeof list);

	return bytes != 0 && (bytes != sizeof list || memcmp(list, LABEL, sizeof list) != 0);
}

/* The container may replace a file with a device or a FIFO at any time, so this reopens the very inode that it has checked. */
static int open_plain(int own_descriptors, int folder, const char *name, struct stat *status)
{
	char number[16];
	const int place = openat(folder, name, O_PATH | O_NOFOLLOW | O_CLOEXEC);
	if (place < 0)
		return -1;
	snprintf(number, sizeof number, "%d", place);
	const int file =
	    fstat(place, status) == 0 && is_plain(status) ? openat(own_descriptors, number, O_RDONLY | O_NONBLOCK | O_NOATIME | O_CLOEXEC) : -1;
	close(place);
	return file;
}

static bool read_plain(int own_descriptors, int folder, const char *name, struct stat *status, uint8_t *into)
{
	const int file = open_plain(own_descriptors, folder, name, status);
	if (file < 0)
		return false;
	bool is_read = !has_attributes(file) && read(file, into, status->st_size) == status->st_size;
	close(file);
	return is_read;
}

/*
 * Reads the plain files among `*count` names until the room is used up, and returns their number. `*count` becomes the number of
 * names that were looked at. A file that cannot be read is passed over: the caller then tries it alone, and learns the reason.
 */
int godwit_read_small_files(int folder, const char *name, uint32_t *count, struct file *files, struct origin *origins, uint8_t *content,
                            size_t room)
{
	uint32_t at = 0, found = 0;
	const int own_descriptors = open("/proc/self/fd", O_PATH | O_CLOEXEC);

	for (struct stat status; at < *count && room >= SMALL_BYTES; at++, name += strlen(name) + 1) {
		if (!read_plain(own_descriptors, folder, name, &status, content))
			continue;
		files[found] = (struct file){ ns_of(status.st_mtim), status.st_size, status.st_mode & ALLPERMS, status.st_uid, status.st_gid };
		origins[found++] = (struct origin){ at, status.st_ino, ns_of(status.st_ctim) };
		content += status.st_size;
		room -= status.st_size;
	}
	close(own_descriptors);
	*count = at;
	return found;
}

static bool fill(int made, const struct file *file, const uint8_t *content, bool inherits_acl)
{
	const struct timespec times[] = { { 0, UTIME_OMIT }, { file->modified_ns / NS_A_SECOND, file->modified_ns % NS_A_SECOND } };

	for (ssize_t done = 0, bytes; done < file->bytes; done += bytes)
		if ((bytes = write(made, content + done, file->bytes - done)) < 0)
			return false;
	if (inherits_acl && fremovexattr(made, "system.posix_acl_access") != 0 && errno != ENODATA)
		return false;
	/* The owner comes first, because a change of it removes setuid bits. */
	return fchown(made, file->uid, file->gid) == 0 && fchmod(made, file->mode) == 0 && futimens(made, times) == 0;
}

/* Creates the files, replacing any existing entry except a folder. Returns 0, or the first errno. */
int godwit_write_small_files(int folder, const char *name, uint32_t count, const struct file *file, const uint8_t *content)
{
	const int flags = O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC;
	const bool inherits_acl = fgetxattr(folder, "system.posix_acl_default", NULL, 0) > 0;

	for (; count > 0; count--, name += strlen(name) + 1, content += file++->bytes) {
		int made = openat(folder, name, flags, 0600);

		if (made < 0 && errno == EEXIST && unlinkat(folder, name, 0) == 0)
			made = openat(folder, name, flags, 0600);
		if (made < 0)
			return errno;
		int error = fill(made, file, content, inherits_acl) ? 0 : errno;

		close(made);
		if (error != 0)
			return error;
	}
	return 0;
}
