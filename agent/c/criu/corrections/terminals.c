/*
 * Processes inherit their controlling terminal when they are forked, and one that does not lead its session can get it in no
 * other way. CRIU forks all processes before it opens a terminal, so only leaders would get theirs back.
 *
 * Here a leader takes its terminal as soon as it has begun its session, before it forks. The terminal's master, which another
 * process opens later, is kept for that process in CRIU's store of descriptors. The agent has given such masters names that end
 * in "/ptmx:N".
 */
#define _GNU_SOURCE
#include "corrections.h"

#define MAX_TERMINALS 1024

static struct {
	int is_locked;
	/* The number of each terminal's master in CRIU's store, plus one; 0 if it is not stored. */
	int kept[MAX_TERMINALS];
} *shared;

void prepare_terminals(void)
{
	if (ENTRY(terminal) != NULL && is_on(TERMINALS))
		shared = shared_zeros(sizeof(*shared));
}

/*
 * Opens the master of this terminal. The kernel assigns the lowest free number, so masters are opened until
 * it is this one. No other process opens terminals meanwhile.
 */
static int make_master(int terminal)
{
	int lower[MAX_TERMINALS], count = 0, master = -1;
	while (count < MAX_TERMINALS) {
		int number = 0, descriptor = open("/dev/pts/ptmx", O_RDWR | O_NOCTTY | O_CLOEXEC);
		if (descriptor < 0)
			break;
		if (ioctl(descriptor, TIOCGPTN, &number) == 0 && number == terminal) {
			master = descriptor;
			break;
		}
		lower[count++] = descriptor;
		if (number > terminal)
			break;
	}
	while (count > 0)
		close(lower[--count]);
	return master;
}

static void take(int terminal)
{
	char path[32];
	int unlocked = 0;
	lock(&shared->is_locked);
	int master = make_master(terminal);
	if (master >= 0) {
		snprintf(path, sizeof(path), "/dev/pts/%d", terminal);
		ioctl(master, TIOCSPTLCK, &unlocked);
		int slave = open(path, O_RDWR | O_NOCTTY | O_CLOEXEC);
		if (slave >= 0 && ioctl(slave, TIOCSCTTY, 0) == 0) {
			/* Keep the slave open: a terminal that no process has open stops being a controlling terminal. */
			criu.fdstore_add(slave);
			int number = criu.fdstore_add(master);
			if (number >= 0)
				shared->kept[terminal] = number + 1;
		}
		if (slave >= 0)
			close(slave);
		close(master);
	}
	unlock(&shared->is_locked);
}

pid_t take_terminal(pid_t session)
{
	/* The container's first process begins its session before its file systems are there. */
	EACH_ENTRY(terminal, one)
		if (shared != NULL && session > 1 && one->session == session && (uint64_t)one->number < MAX_TERMINALS)
			take((int)one->number);
	return session;
}

int open_master(int folder, const char *path, int flags, int mode)
{
	const char *name = basename(path);
	struct stat64 found;
	/* A file of the container may have such a name too. Admission has checked that path, and not the shortened one. */
	if (ENTRY(terminal) == NULL || strncmp(name, "ptmx:", 5) != 0 ||
	    (NEXT(fstatat64)(folder, path, &found, AT_SYMLINK_NOFOLLOW) == 0 && !S_ISLNK(found.st_mode)))
		return NEXT(openat64)(folder, path, flags, mode);
	const unsigned int terminal = (unsigned int)atoi(name + strlen("ptmx:"));
	if (shared == NULL || terminal >= MAX_TERMINALS || shared->kept[terminal] == 0)
		return NEXT(openat64)(folder, strndupa(path, name + strlen("ptmx") - path), flags, mode);
	const int master = criu.fdstore_get(shared->kept[terminal] - 1);
	if (master >= 0)
		fcntl(master, F_SETFL, flags);
	return master;
}
