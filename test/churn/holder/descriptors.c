/* Files, folders, pipes, the descriptors that report events, and System V's objects. */
#include "holder.h"

#include <dirent.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/inotify.h>
#include <sys/msg.h>
#include <sys/shm.h>
#include <sys/xattr.h>

KIND(open_files)
{
	const char *name = own_name("open");
	const int flags = (int)random() & (O_APPEND | O_NONBLOCK | O_DSYNC | O_NOATIME | O_CLOEXEC), is_removed = (int)below(2);
	const int file = open(name, O_RDWR | O_CREAT | flags, 0600), twin = fcntl(file, F_DUPFD, 200 + below(50)), path = open(name, O_PATH);
	const long offset = below(1 << 20), status = fcntl(file, F_GETFL), has_label = !is_removed && fsetxattr(file, "user.a", "b", 1, 0) == 0;
	struct stat about;
	MUST(write(file, "text", 4) == 4 && lseek(file, offset, SEEK_SET) == offset && fchmod(file, 0640) == 0);
	MUST(futimens(file, (struct timespec[]){ { 1, 0 }, { offset, 5000 } }) == 0 && (!is_removed || unlink(name) == 0));
	hold();
	MUST(fcntl(file, F_GETFL) == status && fcntl(file, F_GETFD) == !!(flags & O_CLOEXEC) && fcntl(twin, F_GETFD) == 0);
	MUST(lseek(twin, 1, SEEK_CUR) == offset + 1 && lseek(file, 0, SEEK_CUR) == offset + 1);
	MUST(fstat(path, &about) == 0 && about.st_size == 4 && about.st_uid == getuid() && (about.st_mode & 0777) == 0640);
	MUST(about.st_nlink == !is_removed && about.st_mtim.tv_sec == offset && about.st_mtim.tv_nsec == 5000);
	MUST(!has_label || fgetxattr(file, "user.a", NULL, 0) == 1);
}

static int take_lock(int file, int way, int waits)
{
	const struct flock all = { .l_type = F_WRLCK };
	if (way == 0)
		return flock(file, LOCK_EX | (waits ? 0 : LOCK_NB));
	return fcntl(file, way == 1 ? (waits ? F_SETLKW : F_SETLK) : (waits ? F_OFD_SETLKW : F_OFD_SETLK), &all);
}

/* One process has the lock, and another waits for it. */
KIND(contended_locks)
{
	const char *name = own_name("lock");
	const int way = (int)below(3), file = creat(name, 0600);
	volatile int *is_free = map_page(MAP_SHARED, -1);
	MUST(take_lock(file, way, 0) == 0);
	if (fork() == 0)
		return MUST(close(file) == 0 && take_lock(open(name, O_WRONLY), way, 1) == 0 && *is_free);
	hold();
	*is_free = 1;
	close(file);
}

KIND(leases)
{
	const int file = open(own_name("leased"), O_RDONLY | O_CREAT, 0600);
	needs(fcntl(file, F_SETLEASE, F_RDLCK) == 0);
	hold();
	MUST(fcntl(file, F_GETLEASE) == F_RDLCK);
}

/* Reads a folder in small pieces, again and again. It rests at the start and at the end, as a program does that holds one open. */
KIND(folders)
{
	enum { FILES = 60 };
	const char *name = own_name("spool");
	char file[16];
	_Alignas(struct dirent64) char entries[256];
	MUST(mkdir(name, 0700) == 0);
	const int folder = open(name, O_DIRECTORY);
	for (int at = 1; at <= FILES; at += 1)
		MUST(sprintf(file, "%d", at) > 0 && mknodat(folder, file, S_IFREG | 0600, 0) == 0);
	while (goes_on()) {
		int seen[FILES + 1] = { 0 };
		MUST(lseek(folder, 0, SEEK_SET) == 0 && usleep(200000 * slowness) == 0);
		for (ssize_t bytes; (bytes = getdents64(folder, entries, sizeof(entries))) > 0; usleep(5000))
			for (struct dirent64 *entry = (void *)entries; (char *)entry < entries + bytes;
			     entry = (void *)((char *)entry + entry->d_reclen))
				seen[atoi(entry->d_name)] += 1;
		for (int at = 1; at <= FILES; at += 1)
			MUST(seen[at] == 1 && "each entry is read once");
		MUST(usleep(200000 * slowness) == 0 && getdents64(folder, entries, sizeof(entries)) == 0);
	}
	for (int at = 1; at <= FILES; at += 1)
		MUST(sprintf(file, "%d", at) > 0 && unlinkat(folder, file, 0) == 0);
}

KIND(pipes)
{
	static char put[8 * PAGE], got[8 * PAGE];
	const char *name = own_name("fifo");
	const int size = 8 * PAGE << below(3), bytes = 1 + (int)below(sizeof(put));
	int ends[2];
	if (below(2))
		MUST(pipe2(ends, O_NONBLOCK) == 0);
	else
		MUST(mkfifo(name, 0600) == 0 && (ends[0] = open(name, O_RDONLY | O_NONBLOCK)) > 0 && (ends[1] = open(name, O_WRONLY)) > 0);
	for (int at = 0; at < bytes; at += 1)
		put[at] = (char)random();
	const sigset_t signals = block_signal(SIGRTMIN + 2);
	MUST(fcntl(ends[1], F_SETPIPE_SZ, size) == size && write(ends[1], put, bytes) == bytes);
	MUST(fcntl(ends[0], F_SETOWN, getpid()) == 0 && fcntl(ends[0], F_SETSIG, SIGRTMIN + 2) == 0 &&
	     fcntl(ends[0], F_SETFL, O_ASYNC | O_NONBLOCK) == 0);
	hold();
	MUST(read(ends[0], got, sizeof(got)) == bytes && memcmp(put, got, bytes) == 0 && fcntl(ends[0], F_GETPIPE_SZ) == size);
	MUST(write(ends[1], "", 1) == 1 && sigtimedwait(&signals, NULL, &(struct timespec){ 0 }) > 0);
	MUST(sprintf(got, "/proc/self/fd/%d", ends[1]) > 0 && open(got, O_WRONLY) > 0 && "it still belongs to this user");
}

KIND(events)
{
	const int instance = epoll_create1(0), counter = eventfd(7, 0), spent = eventfd(1, 0);
	struct epoll_event found[2], event = { EPOLLIN, { .u64 = random() << 20 } };
	eventfd_t count;
	MUST(epoll_ctl(instance, EPOLL_CTL_ADD, spent, &(struct epoll_event){ .events = EPOLLIN | EPOLLONESHOT }) == 0);
	MUST(epoll_wait(instance, found, 2, 0) == 1 && epoll_ctl(instance, EPOLL_CTL_ADD, counter, &event) == 0);
	hold();
	MUST(epoll_wait(instance, found, 2, 0) == 1 && found->data.u64 == event.data.u64);
	MUST(eventfd_read(counter, &count) == 0 && count == 7);
}

KIND(watches)
{
	const char *name = own_name("watched");
	const int file = creat(name, 0600), instance = inotify_init1(IN_NONBLOCK), watch = inotify_add_watch(instance, name, IN_MODIFY);
	struct inotify_event event;
	hold();
	MUST(read(instance, &event, sizeof(event)) < 0 && write(file, "", 1) == 1);
	MUST(read(instance, &event, sizeof(event)) > 0 && event.wd == watch && event.mask == IN_MODIFY);
}

KIND(seals)
{
	const int file = memfd_create("sealed", MFD_ALLOW_SEALING), taken = (int)below(32);
	char text[4];
	MUST(pwrite(file, "text", 4, below(2) << 20) == 4 && fcntl(file, F_ADD_SEALS, taken) == 0);
	hold();
	MUST(fcntl(file, F_GET_SEALS) == taken && lseek(file, -4, SEEK_END) >= 0 && read(file, text, 4) == 4 && memcmp(text, "text", 4) == 0);
}

KIND(system_v)
{
	const int queue = msgget(IPC_PRIVATE, 0640), segment = shmget(IPC_PRIVATE, PAGE << below(6), 0600), is_removed = (int)below(2);
	const long put[2] = { 1 + below(9), random() };
	long got[2], *shared = shmat(segment, NULL, 0);
	*shared = put[1];
	MUST(msgsnd(queue, put, sizeof(long), 0) == 0 && (!is_removed || shmctl(segment, IPC_RMID, NULL) == 0));
	hold();
	MUST(msgrcv(queue, got, sizeof(long), 0, IPC_NOWAIT) > 0 && memcmp(put, got, sizeof(put)) == 0 && *shared == put[1]);
	MUST(msgrcv(queue, got, sizeof(long), 0, IPC_NOWAIT) < 0 && msgctl(queue, IPC_RMID, NULL) == 0);
	MUST((is_removed || shmctl(segment, IPC_RMID, NULL) == 0) && shmdt(shared) == 0 && shmat(segment, NULL, 0) == MAP_FAILED);
}
