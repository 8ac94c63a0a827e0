/* Kinds that provoke faults of CRIU with locks. Each lock must have one holder. */
#include "holder.h"

#include <sys/sem.h>

KIND(locks)
{
	const int file = own_file("database");
	struct flock range = { .l_type = F_WRLCK, .l_start = below(100), .l_len = below(100) };
	map_page(MAP_SHARED, file);
	MUST(fcntl(file, F_SETLK, &range) == 0);
	hold();
	MUST(fcntl(file, F_OFD_GETLK, &range) == 0 && range.l_type == F_WRLCK && range.l_pid == getpid());
}

KIND(robust_lists)
{
	pthread_mutex_t *mutex = map_page(MAP_SHARED, own_file("mutex"));
	volatile int *may_end = (int *)(mutex + 1);
	pthread_mutexattr_t robust;
	pthread_mutexattr_init(&robust);
	pthread_mutexattr_setpshared(&robust, PTHREAD_PROCESS_SHARED);
	pthread_mutexattr_setrobust(&robust, PTHREAD_MUTEX_ROBUST);
	MUST(pthread_mutex_init(mutex, &robust) == 0);
	if (in_child()) {
		MUST(pthread_mutex_lock(mutex) == 0);
		for (stand_by(); !*may_end;)
			usleep(1000);
		return;
	}
	hold();
	MUST(pthread_mutex_trylock(mutex) == EBUSY);
	*may_end = 1;
	MUST(wait(NULL) > 0 && pthread_mutex_trylock(mutex) == EOWNERDEAD);
}

KIND(semaphores)
{
	const int set = semget(IPC_PRIVATE, 7, 0600);
	const unsigned short taken = (unsigned short)below(6);
	MUST(semctl(set, taken, SETVAL, 5) == 0);
	if (in_child()) {
		MUST(semop(set, (struct sembuf[]){ { taken, (short)(-1 - below(5)), SEM_UNDO }, { 6, 2, SEM_UNDO } }, 2) == 0);
		return stand_by();
	}
	hold();
	MUST(wait(NULL) > 0 && semctl(set, taken, GETVAL) == 5 && semctl(set, 6, GETVAL) == 0 && semctl(set, 0, IPC_RMID) == 0);
}
