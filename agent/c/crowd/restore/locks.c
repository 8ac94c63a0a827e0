/*
 * A process loses its POSIX locks on a file when it closes any descriptor of that file. CRIU restores the locks, and
 * then opens and closes each mapped file. SQLite and LMDB map the files that they lock. So each process takes its locks
 * once more when CRIU is done with it.
 */
#define _GNU_SOURCE
#include <errno.h>

#include "../../criu/dump-file.h"
#include "../library.h"
#include "../tracee.h"

/* These are the fields of CRIU's file_lock_entry. */
enum { KIND = 1, TYPE, PID, DESCRIPTOR, START, LENGTH };
#define POSIX_LOCK 1
#define LENT_BYTES (CODE_BYTES + PAGE)

struct holder {
	uint64_t inner, code;
	struct tracee tracee;
};

static void let_go(struct holder *holder)
{
	if (holder->code != 0 && !take_memory_back(&holder->tracee, holder->code, LENT_BYTES))
		give_up("process %lu has ended", holder->inner);
}

static void hold(struct holder *holder, const struct bytes *pids, uint64_t inner)
{
	const pid_t pid = find_process(pids, (pid_t)inner);
	*holder = (struct holder){ inner, .tracee = { .pid = pid, .tid = pid } };
	if (!take_over(&holder->tracee) || (holder->code = lend_memory(&holder->tracee, 0, LENT_BYTES)) == 0)
		give_up("process %lu cannot be given its locks", inner);
}

void take_locks_again(const struct bytes *pids)
{
	struct dump_file locks;
	struct holder holder = { 0 };
	if (!read_dump_file(&locks, AT_FDCWD, "filelocks.img")) {
		if (errno != ENOENT)
			give_up("the list of locks cannot be read: %s", strerror(errno));
		return;
	}
	for (uint64_t lock[MAX_FIELDS]; next_message(&locks, lock);) {
		if ((lock[KIND] & POSIX_LOCK) == 0)
			continue;
		if (holder.code == 0 || lock[PID] != holder.inner) {
			let_go(&holder);
			hold(&holder, pids, lock[PID]);
		}
		const struct flock range = { .l_type = (short)lock[TYPE], .l_start = (off_t)lock[START], .l_len = (off_t)lock[LENGTH] };
		const uint64_t words[4] = { lock[DESCRIPTOR], F_SETLK, holder.code + CODE_BYTES };
		if (!write_memory(holder.tracee.pid, words[2], &range, sizeof(range)) || call_inside(&holder.tracee, holder.code, SYS_fcntl, words) != 0)
			give_up("process %lu cannot lock its descriptor %lu again", lock[PID], lock[DESCRIPTOR]);
	}
	let_go(&holder);
	free(locks.data);
}
