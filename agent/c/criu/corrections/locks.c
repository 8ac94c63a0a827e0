/* Restores POSIX locks, semaphore adjustments and robust mutexes, which a task would otherwise not hold as before. */
#define _GNU_SOURCE
#include <linux/futex.h>
#include <sys/sem.h>

#include "../dump-file.h"
#include "corrections.h"

/* These are the fields of CRIU's file_lock_entry. */
enum { KIND = 1, TYPE, PID, DESCRIPTOR, START, LENGTH };
#define POSIX_LOCK 1

/*
 * A process loses its POSIX locks on a file when it closes any descriptor of that file. CRIU restores the locks, and then
 * opens and closes each mapped file. SQLite and LMDB map the files that they lock.
 */
void take_locks_again(void)
{
	struct dump_file locks;
	if (!is_on(LOCKS))
		return;
	if (!read_dump_file(&locks, AT_FDCWD, "filelocks.img")) {
		if (errno != ENOENT)
			give_up("the list of locks cannot be read: %m");
		return;
	}
	for (uint64_t held[MAX_FIELDS]; next_message(&locks, held);) {
		if ((held[KIND] & POSIX_LOCK) == 0)
			continue;
		struct tracee task = restored((pid_t)held[PID]);
		struct flock range = { .l_type = (short)held[TYPE], .l_start = (off_t)held[START], .l_len = (off_t)held[LENGTH] };
		if (CALL_WITH(&task, range, SYS_fcntl, held[DESCRIPTOR], F_SETLK, scratch_of(&task)) != 0)
			give_up("process %lu cannot lock its descriptor %lu again", held[PID], held[DESCRIPTOR]);
	}
	free(locks.data);
}

/*
 * CRIU keeps the value of a System V semaphore, but not what the kernel adds to it when a process ends (SEM_UNDO). Two
 * operations that cancel out, of which only one is to be undone, bring that back.
 */
void restore_adjustments(void)
{
	EACH_ENTRY(undo, one) {
		const short size = (short)llabs(one->adjustment);
		struct sembuf both[] = { { (unsigned short)one->number, size, IPC_NOWAIT }, { (unsigned short)one->number, -size, IPC_NOWAIT } };
		struct tracee task = restored(one->task);
		both[one->adjustment > 0].sem_flg |= SEM_UNDO;
		if (is_on(SEMAPHORES) && CALL_WITH(&task, both, SYS_semop, one->set, scratch_of(&task), 2) != 0)
			give_up("process %ld may no longer change a semaphore that it holds with SEM_UNDO", one->task);
	}
}

/*
 * When a thread dies, the kernel marks its robust mutexes as abandoned. In a mapped file, that mark outlasts an aborted restore,
 * so another thread could take a mutex that is still held. The agent therefore removes such a thread's list from the dump.
 */
void note_robust_list(const struct seized *task)
{
	const uint64_t head = is_on(ROBUST_LISTS) ? used_robust_list(task->tracee.tid) : 0;
	if (head != 0)
		report("note robust %d %ld", task->inner, head);
}

void restore_robust_lists(void)
{
	EACH_ENTRY(robust, one) {
		struct tracee task = restored(one->task);
		if (CALL(&task, SYS_set_robust_list, one->head, sizeof(struct robust_list_head)) != 0)
			give_up("thread %ld cannot be given its robust mutexes", one->task);
	}
}
