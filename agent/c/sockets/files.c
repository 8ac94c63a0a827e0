#define _GNU_SOURCE
#include "files.h"

#include <dirent.h>
#include <errno.h>
#include <linux/magic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/statfs.h>
#include <sys/timerfd.h>

#include "../tasks/clocks.h"

#define SET_TICKS _IOW('T', 0, uint64_t)

static pid_t container;
/* The container's ids on this host. Users and groups have the same range. */
static unsigned int first_id, ids;
static dev_t of_pipes, of_anonymous;

static dev_t device_and_close(int descriptor)
{
	struct stat file;
	if (fstat(descriptor, &file) != 0 || close(descriptor) != 0)
		exit(1);
	return file.st_dev;
}

void learn_container(pid_t init)
{
	char path[32];
	int ends[2];
	snprintf(path, sizeof(path), "/proc/%d/uid_map", container = init);
	FILE *map = fopen(path, "re");
	if (map == NULL || fscanf(map, " 0 %u %u", &first_id, &ids) != 2 || pipe(ends) != 0)
		exit(1);
	fclose(map);
	close(ends[1]);
	of_pipes = device_and_close(ends[0]);
	of_anonymous = device_and_close(timerfd_create(CLOCK_MONOTONIC, 0));
}

int is_pipe(const struct stat *file)
{
	return file->st_dev == of_pipes;
}

int is_anonymous(const struct stat *file)
{
	return file->st_dev == of_anonymous;
}

/* --- owners: they decide who may share a port (SO_REUSEPORT), and who may open a pipe again through /dev/fd --- */

struct owner owner_of(int descriptor)
{
	struct stat file;
	return fstat(descriptor, &file) == 0 ? (struct owner){ file.st_uid, file.st_gid, file.st_mode } : (struct owner){ 0 };
}

int is_unusual_owner(struct owner owner)
{
	const unsigned int uid = owner.uid - first_id, gid = owner.gid - first_id;
	return owner.mode != 0 && uid < ids && gid < ids &&
	       (uid != 0 || gid != 0 || (owner.mode & ALLPERMS) != (S_ISSOCK(owner.mode) ? 0777 : 0600));
}

void write_owner(FILE *file, int pid, const char *number, struct owner owner)
{
	fprintf(file, "U %d %s %u %u %o\n", pid, number, owner.uid - first_id, owner.gid - first_id, owner.mode & ACCESSPERMS);
}

/* The line comes from another host, which must not be able to change the owner of a real file with it. */
static int restore_owner(int descriptor, const char *rest)
{
	struct owner owner = { 0 };
	struct stat file;
	errno = EINVAL;
	return sscanf(rest, "%u %u %o", &owner.uid, &owner.gid, &owner.mode) == 3 && owner.uid < ids && owner.gid < ids &&
	       fstat(descriptor, &file) == 0 && (is_pipe(&file) || S_ISSOCK(file.st_mode)) &&
	       fchown(descriptor, first_id + owner.uid, first_id + owner.gid) == 0 &&
	       ((file.st_mode & ALLPERMS) == owner.mode || fchmod(descriptor, owner.mode & ACCESSPERMS) == 0);
}

/* --- timers: CRIU sets one with an absolute time up to a second early, and starts it even if it has fired or was stopped --- */

struct timer {
	clockid_t clock;
	uint64_t ticks;
	unsigned int flags;
	struct itimerspec times;
};

static int read_timer(int descriptor, struct timer *timer)
{
	char text[512] = "", path[40];
	/* This call also makes the kernel count the ticks of a repeating timer up to now. */
	if (timerfd_gettime(descriptor, &timer->times) != 0)
		return 0;
	snprintf(path, sizeof(path), "/proc/self/fdinfo/%d", descriptor);
	FILE *info = fopen(path, "re");
	if (info == NULL)
		return 0;
	const char *own = fread(text, 1, sizeof(text) - 1, info) > 0 ? strstr(text, "clockid:") : NULL;
	fclose(info);
	return own != NULL && sscanf(own, "clockid: %d ticks: %lu settime flags: %o it_value: (%ld, %ld)", &timer->clock, &timer->ticks,
	                             &timer->flags, &timer->times.it_value.tv_sec, &timer->times.it_value.tv_nsec) == 5;
}

void write_timer(FILE *file, int pid, const char *number, int descriptor)
{
	struct timer timer;
	if (!read_timer(descriptor, &timer))
		exit(1);
	/* A timer that expires right now shows neither time nor a tick until the kernel has handled its interrupt. */
	if (ns_of(timer.times.it_value) == 0 && timer.ticks == 0 && (usleep(100), !read_timer(descriptor, &timer)))
		exit(1);
	const int64_t now = now_ns(timer.clock), interval = ns_of(timer.times.it_interval);
	const int64_t left = ns_of(timer.times.it_value) == 0 && timer.ticks > 0 ? interval : ns_of(timer.times.it_value);
	const int64_t end = left == 0 ? 0 : later_by(left, now + ahead_ns(container, timer.clock));
	fprintf(file, "W %d %s %u %ld %ld %lu\n", pid, number, timer.flags, end, interval, timer.ticks);
}

static int restore_timer(int descriptor, const char *rest)
{
	struct timer timer;
	int64_t end, interval;
	errno = EINVAL;
	if (!read_timer(descriptor, &timer) || sscanf(rest, "%u %ld %ld %lu", &timer.flags, &end, &interval, &timer.ticks) != 4 || end < 0)
		return 0;
	const int64_t ahead = ahead_ns(container, timer.clock), now = now_ns(timer.clock);
	int64_t left = later_by(end, -(now + ahead));
	/* Ticks that are due are counted here, because setting the count would overwrite those that the kernel adds at once. */
	if (end != 0 && left <= 0 && interval > 0) {
		timer.ticks += 1 + -left / interval;
		left = interval - -left % interval;
	}
	const int64_t value = end == 0 ? 0 : later_by(left > 0 ? left : 1, timer.flags & TFD_TIMER_ABSTIME ? now : 0);
	return timerfd_settime(descriptor, (int)timer.flags, &(struct itimerspec){ timespec_of(interval), timespec_of(value) }, NULL) == 0 &&
	       (timer.ticks == 0 || ioctl(descriptor, SET_TICKS, &timer.ticks) == 0);
}

/* --- folders --- */

/* The agent has waited until none of the container's own folders is half read. Other file systems have portable offsets. */
void write_folder(FILE *file, int pid, const char *number, int folder)
{
	struct statfs system;
	char too_small;
	if (lseek(folder, 0, SEEK_CUR) <= 0 || fstatfs(folder, &system) != 0)
		return;
	const unsigned int kind = (unsigned int)system.f_type;
	if ((kind == OVERLAYFS_SUPER_MAGIC || kind == TMPFS_MAGIC || kind == BTRFS_SUPER_MAGIC || kind == XFS_SUPER_MAGIC ||
	     kind == EXT4_SUPER_MAGIC) &&
	    getdents64(folder, &too_small, 1) == 0)
		fprintf(file, "E %d %s\n", pid, number);
}

static int read_to_end(int folder)
{
	static char entries[1 << 16];
	ssize_t bytes;
	/* If the first read of a folder on ext4 is at its end, it reads as empty after a rewind. */
	const off_t position = lseek(folder, 0, SEEK_CUR);
	if (lseek(folder, 0, SEEK_SET) != 0 || getdents64(folder, entries, sizeof(struct dirent64)) < 0 ||
	    lseek(folder, position, SEEK_SET) < 0)
		return 0;
	while ((bytes = getdents64(folder, entries, sizeof(entries))) > 0)
		continue;
	return bytes == 0;
}

int restore_file(int descriptor, char letter, const char *rest)
{
	return letter == 'U' ? restore_owner(descriptor, rest) : letter == 'W' ? restore_timer(descriptor, rest) : read_to_end(descriptor);
}
