/*
 * The process that traces a container's processes for CRIU (forward.c), and undoes CRIU's changes to them
 * when CRIU dies.
 *
 * Before CRIU's first change to a thread, the guardian saves the state that it would have to restore: the
 * registers, the signal mask and the replaced words of code. It also notes the memory that CRIU's own system
 * calls have mapped there, and the descriptor that they have opened.
 *
 * When CRIU is dead, the guardian first waits for a system call that is under way. CRIU's program in the
 * process finds its socket closed, makes memory unreadable again that it had made readable, and returns
 * (compel's parasite does that by itself). Then the guardian restores the saved state, freezes the
 * container's cgroup, as CRIU leaves it after a failure, and releases the processes. Only then does CRIU's
 * client see the end of its connection, because the guardian holds that open too.
 *
 * The guardian removes the names that CRIU has given to deleted files. TCP connections stay in the mode in
 * which CRIU reads them. The agent ends that mode (agent/migration/source/thaw.ts), also after a guardian
 * that was killed.
 */
#define _GNU_SOURCE
#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/close_range.h>
#include <linux/openat2.h>
#include <sched.h>
#include <signal.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/uio.h>
#include <sys/user.h>
#include <sys/wait.h>

#include "line.h"

#define PARENT_ENDED SIGUSR1
#define MOST_WORDS 8
/* Such a system call is followed by a trap, which the kernel reports with this code in siginfo. */
#define TRAP_CODE SI_KERNEL

/* Words of code: a SYSCALL instruction (INT 0x80 for a 32-bit program), followed by traps. */
#define CALL_CODE 0xcccccccccccc050fUL
#define SHORT_CALL_CODE 0xcccccccccccc80cdUL

/* The guardian keeps this for each thread, and does not share it with CRIU. */
struct tracee {
	/* The thread was told to continue, and has not stopped since. */
	uint8_t runs;
	/*
	 * is_away: its registers point to CRIU's code. has_run: it has run since they do. was_away: they have
	 * done so before.
	 */
	uint8_t is_away, has_run, was_away;
	uint8_t is_masked, has_breakpoint;
	/* A signal that would have stopped the process, and that CRIU holds back while it works. */
	uint8_t stop;
	/* State before CRIU changed it. The extended registers are in `line`, where they stay unchanged. */
	uint64_t mask;
	struct user_regs_struct home;
	size_t home_bytes;
	int words;
	struct {
		uintptr_t at;
		long was;
	} word[MOST_WORDS];
	/* Where CRIU puts the instruction for a system call. */
	uintptr_t gate;
	/* The thread's last system call for CRIU, while its result has not been read yet. */
	uint8_t has_call;
	struct user_regs_struct call;
	uintptr_t map;
	size_t map_bytes;
	/* Number of the descriptor plus one; 0 means that there is none. */
	int descriptor;
};

static struct line *line;
/* At the same places as `who` and `threads` in `line`. */
static struct tracee *tracees;
/* Path of the container's cgroup. */
static const char *freezer;
/* Place of the thread that stopped last. */
static int newest;
/*
 * The thread that CRIU used to load its program. Only one process has the program at a time, and all of its
 * threads run it.
 */
static struct tracee *host;
static int criu_socket = -1;
/*
 * A local socket that CRIU reads without removing messages, and the position for such reads that the
 * container's program had set.
 */
static int peeked = -1, peeked_at;
/* Error of an order. The next question fails with it. */
static int late_error;
static volatile sig_atomic_t is_orphan, has_changed;

static long trace(long request, pid_t pid, uintptr_t address, uintptr_t data)
{
	return syscall(SYS_ptrace, request, pid, address, data);
}

static void on_signal(int signal)
{
	if (signal == PARENT_ENDED)
		is_orphan = 1;
	else
		has_changed = 1;
	__atomic_add_fetch(&line->bell, 1, __ATOMIC_SEQ_CST);
}

static void listen_for(uint32_t heard)
{
	__atomic_store_n(&line->guardian_sleeps, 1, __ATOMIC_SEQ_CST);
	sleep_while(&line->bell, heard);
	__atomic_store_n(&line->guardian_sleeps, 0, __ATOMIC_SEQ_CST);
}

/* --- traced threads --- */

static struct tracee *tracee_of(pid_t pid)
{
	int place = place_of(line, pid);
	return place < 0 ? NULL : &tracees[place];
}

static struct thread *thread_of(const struct tracee *tracee)
{
	return &line->threads[tracee - tracees];
}

/* Seizes a thread and tells it to stop. A frozen thread stops when it is thawed. */
static int seize(pid_t pid)
{
	if (line->traced >= MOST_TRACED / 2) {
		errno = ENOMEM;
		return -1;
	}
	if (trace(PTRACE_SEIZE, pid, 0, 0) != 0)
		return -1;
	trace(PTRACE_INTERRUPT, pid, 0, 0);
	uint32_t at = (uint32_t)pid % MOST_TRACED;
	while (line->who[at] > 0)
		at = (at + 1) % MOST_TRACED;
	memset(&tracees[at], 0, sizeof(tracees[at]));
	memset(&line->threads[at], 0, offsetof(struct thread, extended));
	tracees[at].runs = 1;
	line->traced += 1;
	__atomic_store_n(&line->who[at], pid, __ATOMIC_RELEASE);
	return 0;
}

/*
 * Seizes all threads in the cgroup at once. CRIU seizes one after the other, and then finds that already
 * done. If a thread cannot be seized, CRIU itself reports what is wrong.
 */
static void seize_all(void)
{
	static const char *const lists[] = { "tasks", "cgroup.threads" };
	for (int i = 0; i < 2; i += 1) {
		char path[4200];
		int pid;
		snprintf(path, sizeof(path), "%s/%s", freezer, lists[i]);
		FILE *list = fopen(path, "re");
		if (list == NULL)
			continue;
		while (fscanf(list, "%d", &pid) == 1)
			seize(pid);
		fclose(list);
		return;
	}
}

static void forget(struct tracee *tracee)
{
	if (host == tracee)
		host = NULL;
	line->traced -= 1;
	__atomic_store_n(&line->who[tracee - tracees], -1, __ATOMIC_RELEASE);
}

/* --- CRIU's changes --- */

static int is_foreign(const struct tracee *tracee, uintptr_t at)
{
	return (host != NULL && at >= host->map && at < host->map + host->map_bytes) ||
	       (tracee->gate != 0 && at >= tracee->gate && at < tracee->gate + sizeof(long));
}

static size_t get_registers(pid_t pid, struct user_regs_struct *registers)
{
	struct iovec vector = { registers, sizeof(*registers) };
	return trace(PTRACE_GETREGSET, pid, NT_PRSTATUS, (uintptr_t)&vector) == 0 ? vector.iov_len : 0;
}

static long set_registers(pid_t pid, struct user_regs_struct *registers, size_t bytes)
{
	struct iovec vector = { registers, bytes };
	return trace(PTRACE_SETREGSET, pid, NT_PRSTATUS, (uintptr_t)&vector);
}

/* Returns the instruction pointer. A 32-bit program has 17 registers of 4 bytes, and this is the 13th. */
static uintptr_t instruction_of(const struct user_regs_struct *registers, size_t bytes)
{
	return bytes == sizeof(*registers) ? registers->rip : ((const uint32_t *)registers)[12];
}

/*
 * Notes what CRIU's system calls have mapped or opened in a thread, until CRIU releases it again. The calls
 * of 32-bit programs have other numbers and are ignored.
 */
static void note_result(struct tracee *tracee, long result)
{
	const struct user_regs_struct *call = &tracee->call;
	tracee->has_call = 0;
	if (tracee->home_bytes != sizeof(*call))
		return;
	if (call->rax == SYS_memfd_create && result >= 0) {
		tracee->descriptor = (int)result + 1;
	} else if (call->rax == SYS_close && (int)call->rdi + 1 == tracee->descriptor) {
		tracee->descriptor = 0;
	} else if (call->rax == SYS_mmap && (unsigned long)result < -4095UL) {
		tracee->map = (uintptr_t)result;
		tracee->map_bytes = call->rsi;
		host = tracee;
	} else if (call->rax == SYS_munmap && call->rdi == tracee->map) {
		tracee->map = 0;
		tracee->map_bytes = 0;
		host = NULL;
	}
}

/*
 * A thread that is interrupted in a restartable sequence (rseq(2)) has to begin it again. The kernel normally
 * ensures that when the thread continues, but would then find it in CRIU's code. So its saved instruction
 * pointer is changed here.
 */
static void leave_sequence(struct tracee *tracee, pid_t pid)
{
	const struct thread *thread = thread_of(tracee);
	uint64_t area = thread->sequences.rseq_abi_pointer, sequence = 0, start = 0, length = 0, abort = 0;
	if (!(thread->known & SEQUENCES) || area == 0 || tracee->home_bytes != sizeof(tracee->home) ||
	    trace(PTRACE_PEEKDATA, pid, area + 8, (uintptr_t)&sequence) != 0 || sequence == 0 ||
	    trace(PTRACE_PEEKDATA, pid, sequence + 8, (uintptr_t)&start) != 0 ||
	    trace(PTRACE_PEEKDATA, pid, sequence + 16, (uintptr_t)&length) != 0 ||
	    trace(PTRACE_PEEKDATA, pid, sequence + 24, (uintptr_t)&abort) != 0)
		return;
	if (tracee->home.rip - start < length)
		tracee->home.rip = abort;
}

static void before_registers(struct tracee *tracee, pid_t pid, const struct user_regs_struct *registers, size_t bytes)
{
	uintptr_t next = instruction_of(registers, bytes);
	tracee->is_away = (uint8_t)is_foreign(tracee, next);
	tracee->has_run = 0;
	if (tracee->is_away && !tracee->was_away) {
		leave_sequence(tracee, pid);
		tracee->was_away = 1;
	}
	if (tracee->gate != 0 && next == tracee->gate) {
		tracee->has_call = 1;
		tracee->call = *registers;
	}
}

static void before_word(struct tracee *tracee, pid_t pid, uintptr_t at, uintptr_t word)
{
	if (word == CALL_CODE || word == SHORT_CALL_CODE)
		tracee->gate = at;
	for (int i = 0; i < tracee->words; i += 1)
		if (tracee->word[i].at == at)
			return;
	if (tracee->words == MOST_WORDS || trace(PTRACE_PEEKDATA, pid, at, (uintptr_t)&tracee->word[tracee->words].was) != 0)
		return;
	tracee->word[tracee->words].at = at;
	tracee->words += 1;
}

static void before_run(struct tracee *tracee, int signal)
{
	int stop = WSTOPSIG(thread_of(tracee)->status);
	if (!tracee->is_away && signal == 0 && (stop == SIGSTOP || stop == SIGTSTP))
		tracee->stop = (uint8_t)stop;
	tracee->has_run = 1;
}

/* --- CRIU's questions and orders --- */

/*
 * Executes a call of ptrace(2), and notes what is needed to undo it. For sets of registers, `data` points to
 * their iovec.
 */
static long obey(long request, pid_t pid, uintptr_t address, uintptr_t data)
{
	struct tracee *tracee = tracee_of(pid);
	int runs = request == PTRACE_CONT || request == PTRACE_SYSCALL;
	if (tracee != NULL) {
		const struct iovec *vector = (const struct iovec *)data;
		uint32_t *known = &thread_of(tracee)->known;
		if (request == PTRACE_SETREGSET) {
			if (address == NT_PRSTATUS) {
				before_registers(tracee, pid, vector->iov_base, vector->iov_len);
				*known &= ~(uint32_t)GENERAL;
			} else if (address == NT_X86_XSTATE && thread_of(tracee)->extended_bytes > 0) {
				/* CRIU restores the registers that were there. */
				*known |= EXTENDED;
			}
		} else if (request == PTRACE_SETSIGMASK) {
			tracee->is_masked = 1;
			*known &= ~(uint32_t)MASK;
		} else if (request == PTRACE_POKEDATA) {
			before_word(tracee, pid, address, data);
		} else if (request == PTRACE_POKEUSER && address == offsetof(struct user, u_debugreg[7])) {
			tracee->has_breakpoint = data != 0;
		} else if (runs) {
			before_run(tracee, (int)data);
			/* A system call changes neither these nor the extended registers. */
			*known &= SEQUENCES | NO_SIGNALS | AREAS | (tracee->has_call ? EXTENDED : 0);
		}
	}
	long result = trace(request, pid, address, data);
	if (result < 0 || tracee == NULL)
		return result;
	if (runs)
		tracee->runs = 1;
	else if (request == PTRACE_DETACH)
		forget(tracee);
	return result;
}

static void obey_orders(void)
{
	while (line->done != __atomic_load_n(&line->ordered, __ATOMIC_ACQUIRE)) {
		struct order *order = &line->orders[line->done % MOST_ORDERS];
		struct iovec vector = { order->room, order->bytes };
		uintptr_t data = order->request == PTRACE_SETREGSET ? (uintptr_t)&vector :
				 order->bytes > 0		    ? (uintptr_t)order->room :
								      order->data;
		/* CRIU ignores it when it cannot release a thread, but no other failure. */
		if (obey(order->request, (pid_t)order->pid, order->address, data) < 0 && order->request != PTRACE_DETACH)
			late_error = errno;
		__atomic_store_n(&line->done, line->done + 1, __ATOMIC_RELEASE);
	}
}

static void answer_trace(void)
{
	pid_t pid = (pid_t)line->pid;
	struct iovec vector = { line->data_room, line->data };
	int is_set = line->request == PTRACE_GETREGSET || line->request == PTRACE_SETREGSET;
	uintptr_t address = line->has_address ? (uintptr_t)line->address_room : line->address;
	uintptr_t data = is_set ? (uintptr_t)&vector : line->has_data ? (uintptr_t)line->data_room : line->data;
	if (line->request == PTRACE_SEIZE) {
		if (line->traced == 0)
			seize_all();
		struct tracee *tracee = tracee_of(pid);
		line->result = tracee == NULL ? seize(pid) : 0;
		line->error = errno;
		if (line->result == 0)
			thread_of(tracee_of(pid))->is_seized = 1;
		return;
	}
	line->result = obey(line->request, pid, address, data);
	line->error = errno;
	if (is_set)
		line->data = vector.iov_len;
}

/* Reads everything that CRIU is going to ask about a thread that has just stopped. */
static void find_out(struct tracee *tracee, pid_t pid)
{
	struct thread *thread = thread_of(tracee);
	struct iovec extended = { thread->extended, sizeof(thread->extended) };
	struct __ptrace_peeksiginfo_args one = { .nr = 1 };
	siginfo_t signal;
	uint32_t known = thread->known;
	if (trace(PTRACE_GETSIGINFO, pid, 0, (uintptr_t)&thread->why) == 0)
		known |= WHY;
	thread->general_bytes = get_registers(pid, &thread->general);
	if (thread->general_bytes > 0)
		known |= GENERAL;
	if (!tracee->is_away) {
		if (trace(PTRACE_GETSIGMASK, pid, sizeof(thread->mask), (uintptr_t)&thread->mask) == 0)
			known |= MASK;
		if (trace(PTRACE_GETREGSET, pid, NT_X86_XSTATE, (uintptr_t)&extended) == 0 &&
		    trace(PTRACE_GETFPREGS, pid, 0, (uintptr_t)thread->floats) == 0)
			known |= EXTENDED;
		int areas = 0;
		while (areas < AREA_COUNT &&
		       trace(PTRACE_GET_THREAD_AREA, pid, FIRST_AREA + (uintptr_t)areas, (uintptr_t)thread->areas[areas]) == 0)
			areas += 1;
		if (areas == AREA_COUNT)
			known |= AREAS;
		if (trace(PTRACE_GET_RSEQ_CONFIGURATION, pid, sizeof(thread->sequences), (uintptr_t)&thread->sequences) > 0)
			known |= SEQUENCES;
		if (trace(PTRACE_PEEKSIGINFO, pid, (uintptr_t)&one, (uintptr_t)&signal) == 0)
			known |= NO_SIGNALS;
		thread->extended_bytes = extended.iov_len;
		tracee->mask = thread->mask;
		tracee->home = thread->general;
		tracee->home_bytes = thread->general_bytes;
	} else if (tracee->has_call && thread->why.si_signo == SIGTRAP && thread->why.si_code == TRAP_CODE) {
		note_result(tracee, (long)thread->general.rax);
	}
	__atomic_store_n(&thread->known, known, __ATOMIC_RELEASE);
}

/* Returns whether CRIU does not expect this state while its program is in the process. */
static int note_status(pid_t pid, int status)
{
	struct tracee *tracee = tracee_of(pid);
	if (tracee == NULL)
		return 0;
	struct thread *thread = thread_of(tracee);
	tracee->runs = 0;
	thread->status = status;
	if (WIFSTOPPED(status))
		find_out(tracee, pid);
	newest = (int)(tracee - tracees);
	__atomic_store_n(&thread->stops, thread->stops + 1, __ATOMIC_RELEASE);
	return !WIFSTOPPED(status) || (tracee->is_away && (WSTOPSIG(status) & 0x7f) != SIGTRAP);
}

/* Notes all threads that have stopped or ended. Returns whether CRIU does not expect one of them. */
static int collect(void)
{
	int status, is_unexpected = 0;
	pid_t pid;
	has_changed = 0;
	while ((pid = (pid_t)syscall(SYS_wait4, -1, &status, WNOHANG | __WALL, NULL)) > 0)
		is_unexpected |= note_status(pid, status);
	return is_unexpected;
}

/* Returns the place of a thread whose last stop or end CRIU does not know yet, or -1. */
static int find_news(pid_t pid)
{
	if (pid > 0) {
		int place = place_of(line, pid);
		return place >= 0 && line->threads[place].stops != line->threads[place].heard ? place : -1;
	}
	if (line->who[newest] > 0 && line->threads[newest].stops != line->threads[newest].heard)
		return newest;
	for (int place = 0; place < MOST_TRACED; place += 1)
		if (line->who[place] > 0 && line->threads[place].stops != line->threads[place].heard)
			return place;
	return -1;
}

static void answer_wait(void)
{
	pid_t pid = (pid_t)line->pid;
	for (;;) {
		uint32_t heard = __atomic_load_n(&line->bell, __ATOMIC_SEQ_CST);
		collect();
		int place = find_news(pid);
		line->result = place < 0 ? 0 : line->who[place];
		if (place >= 0) {
			line->status = line->threads[place].status;
			line->threads[place].heard = line->threads[place].stops;
			if (!WIFSTOPPED(line->status))
				forget(&tracees[place]);
			return;
		}
		line->error = line->traced == 0 || (pid > 0 && tracee_of(pid) == NULL)	     ? ECHILD :
			      __atomic_load_n(&line->is_given_up, __ATOMIC_SEQ_CST) ? EINTR :
										       0;
		if (line->error != 0)
			line->result = -1;
		if (line->error != 0 || (line->request & WNOHANG) || is_orphan)
			return;
		listen_for(heard);
	}
}

static int copy_descriptor(pid_t pid, int descriptor)
{
	int process = (int)syscall(SYS_pidfd_open, pid, 0);
	int copy = (int)syscall(SYS_pidfd_getfd, process, descriptor, 0);
	close(process);
	return copy;
}

static void hold_socket(pid_t criu, int descriptor)
{
	if (criu_socket >= 0)
		close(criu_socket);
	criu_socket = copy_descriptor(criu, descriptor);
}

static void note_peeking(pid_t criu, int descriptor, int at)
{
	socklen_t length = sizeof(peeked_at);
	if (peeked >= 0 && at == peeked_at) {
		close(peeked);
		peeked = -1;
	} else if (peeked < 0) {
		peeked = copy_descriptor(criu, descriptor);
		getsockopt(peeked, SOL_SOCKET, SO_PEEK_OFF, &peeked_at, &length);
	}
}

static void answer(pid_t criu)
{
	obey_orders();
	if (late_error != 0 || line->question == NOTHING) {
		line->result = late_error == 0 ? 0 : -1;
		line->error = late_error;
		late_error = 0;
	} else if (line->question == TRACE)
		answer_trace();
	else if (line->question == AWAIT)
		answer_wait();
	else if (line->question == HOLD)
		hold_socket(criu, (int)line->request);
	else
		note_peeking(criu, (int)line->request, (int)line->data);
	__atomic_store_n(&line->answered, line->asked, __ATOMIC_SEQ_CST);
	if (__atomic_load_n(&line->criu_sleeps, __ATOMIC_SEQ_CST))
		syscall(SYS_futex, &line->answered, FUTEX_WAKE, 1, NULL, NULL, 0);
}

/* --- after CRIU's death --- */

/* Waits until the thread stops. Returns 0 when it has ended. */
static int await_stop(pid_t pid)
{
	int status;
	while (syscall(SYS_wait4, pid, &status, __WALL, NULL) != pid)
		if (errno != EINTR)
			return 0;
	note_status(pid, status);
	if (!WIFSTOPPED(status))
		forget(tracee_of(pid));
	return WIFSTOPPED(status);
}

/* Lets a thread finish what it is doing for CRIU. Returns 0 when it has ended. */
static int finish(struct tracee *tracee, pid_t pid)
{
	struct user_regs_struct registers;
	siginfo_t stop;
	if (!tracee->has_run)
		return 1;
	if (tracee->has_breakpoint && !tracee->runs)
		trace(PTRACE_POKEUSER, pid, offsetof(struct user, u_debugreg[7]), 0);
	if (tracee->runs) {
		/*
		 * CRIU's program is waiting for its next command. Stop it before its socket is closed, because it
		 * then returns to the process's own code.
		 */
		trace(PTRACE_INTERRUPT, pid, 0, 0);
		if (!await_stop(pid))
			return 0;
		if (tracee->has_breakpoint)
			trace(PTRACE_POKEUSER, pid, offsetof(struct user, u_debugreg[7]), 0);
	}
	if (criu_socket >= 0)
		close(criu_socket);
	criu_socket = -1;
	for (;;) {
		size_t bytes = get_registers(pid, &registers);
		if (bytes == 0 || trace(PTRACE_GETSIGINFO, pid, 0, (uintptr_t)&stop) != 0)
			return 0;
		if (stop.si_signo == SIGTRAP && stop.si_code == TRAP_CODE) {
			if (tracee->has_call)
				note_result(tracee, (long)registers.rax);
			return 1;
		}
		/* CRIU's program returns to the process's code with a single system call, which has just ended. */
		if (!is_foreign(tracee, instruction_of(&registers, bytes)))
			return 1;
		if (trace(PTRACE_SYSCALL, pid, 0, 0) != 0 || !await_stop(pid))
			return 0;
	}
}

/*
 * Makes a system call in a stopped process. The signal mask lets SIGPIPE through: CRIU's program gets it when
 * it writes to the socket that CRIU no longer reads, and the process itself must not receive it. Returns 0
 * when the process has ended.
 */
static int call(struct tracee *tracee, pid_t pid, long number, uintptr_t first, uintptr_t second)
{
	struct user_regs_struct registers = tracee->home;
	uint64_t mask = ~(1ULL << (SIGTRAP - 1) | 1ULL << (SIGPIPE - 1));
	siginfo_t stop;
	tracee->is_away = 1;
	registers.rip = tracee->gate;
	registers.rax = (unsigned long)number;
	registers.orig_rax = (unsigned long)-1;
	registers.rdi = first;
	registers.rsi = second;
	if (trace(PTRACE_POKEDATA, pid, tracee->gate, CALL_CODE) != 0 ||
	    trace(PTRACE_SETSIGMASK, pid, sizeof(mask), (uintptr_t)&mask) != 0 ||
	    set_registers(pid, &registers, sizeof(registers)) != 0)
		return 0;
	do {
		if (trace(PTRACE_CONT, pid, 0, 0) != 0 || !await_stop(pid) ||
		    trace(PTRACE_GETSIGINFO, pid, 0, (uintptr_t)&stop) != 0)
			return 0;
	} while (stop.si_signo != SIGTRAP || stop.si_code != TRAP_CODE);
	return 1;
}

static void put_back(struct tracee *tracee, pid_t pid)
{
	if (tracee->gate != 0 && tracee->home_bytes == sizeof(tracee->home)) {
		if (tracee->descriptor > 0 && !call(tracee, pid, SYS_close, (uintptr_t)tracee->descriptor - 1, 0))
			return;
		if (tracee->map != 0 && !call(tracee, pid, SYS_munmap, tracee->map, tracee->map_bytes))
			return;
	}
	for (int i = 0; i < tracee->words; i += 1)
		trace(PTRACE_POKEDATA, pid, tracee->word[i].at, (uintptr_t)tracee->word[i].was);
	if (tracee->is_away) {
		struct iovec extended = { thread_of(tracee)->extended, thread_of(tracee)->extended_bytes };
		set_registers(pid, &tracee->home, tracee->home_bytes);
		trace(PTRACE_SETREGSET, pid, NT_X86_XSTATE, (uintptr_t)&extended);
	}
	if (tracee->is_masked)
		trace(PTRACE_SETSIGMASK, pid, sizeof(tracee->mask), (uintptr_t)&tracee->mask);
}

static void remove_names(pid_t pid)
{
	char path[64];
	snprintf(path, sizeof(path), "/proc/%d/root", pid);
	int root = open(path, O_PATH | O_DIRECTORY | O_CLOEXEC);
	for (char *name = line->names, *end = name + line->names_bytes; name < end; name += strlen(name) + 1) {
		/* Resolve links as the container does, so that they lead to its files and not to the host's. */
		struct open_how how = { .flags = O_PATH | O_DIRECTORY, .resolve = RESOLVE_IN_ROOT };
		char *last = strrchr(name, '/');
		*last = 0;
		int folder = (int)syscall(SYS_openat2, root, name, &how, sizeof(how));
		*last = '/';
		if (folder < 0)
			continue;
		unlinkat(folder, last + 1, 0);
		close(folder);
	}
	close(root);
}

static void set_frozen(int is_frozen)
{
	static const char *const ways[][3] = { { "freezer.state", "THAWED", "FROZEN" }, { "cgroup.freeze", "0", "1" } };
	const char *word;
	for (int i = 0; i < 2; i += 1) {
		char path[4096];
		snprintf(path, sizeof(path), "%s/%s", freezer, ways[i][0]);
		int file = open(path, O_WRONLY | O_CLOEXEC);
		if (file < 0)
			continue;
		word = ways[i][1 + is_frozen];
		if (write(file, word, strlen(word)) < 0)
			perror(path);
		close(file);
	}
}

static void let_go(struct tracee *tracee, pid_t pid)
{
	int status = thread_of(tracee)->status, signal = WSTOPSIG(status);
	if (tracee->stop != 0)
		kill(pid, tracee->stop);
	/* A thread that has not stopped yet is released when the guardian ends. */
	if (tracee->runs)
		return;
	/* The thread was just about to receive this signal before CRIU did anything to it. */
	int is_own = !tracee->was_away && status >> 16 == 0 && signal != SIGTRAP;
	trace(PTRACE_DETACH, pid, 0, is_own ? (uintptr_t)signal : 0);
}

static void undo(void)
{
	pid_t one = 0;
	if (line->traced == 0)
		return;
	collect();
	/*
	 * The cgroup may have been frozen since, for example by the host's fence when the container may run
	 * elsewhere. Thawing it is safe: all of its threads are traced, and none executes an instruction of its
	 * own program.
	 */
	for (int at = 0; at < MOST_TRACED; at += 1) {
		if (line->who[at] > 0 && (tracees[at].is_away || tracees[at].map != 0 || tracees[at].descriptor > 0)) {
			set_frozen(0);
			break;
		}
	}
	if (peeked >= 0)
		setsockopt(peeked, SOL_SOCKET, SO_PEEK_OFF, &peeked_at, sizeof(peeked_at));
	for (int step = 0; step < 3; step += 1) {
		if (step == 2)
			set_frozen(1);
		/*
		 * Go backwards: the container's first process usually has the lowest pid, and the agent waits until
		 * that one is no longer traced.
		 */
		for (int at = MOST_TRACED - 1; at >= 0; at -= 1) {
			pid_t pid = line->who[at];
			struct tracee *tracee = &tracees[at];
			if (pid <= 0)
				continue;
			if (step == 0 && tracee->is_away)
				finish(tracee, pid);
			else if (step == 1 && !tracee->runs)
				put_back(tracee, pid);
			else if (step == 2)
				let_go(tracee, pid);
			one = pid;
		}
		if (step == 0)
			remove_names(one);
	}
}

/* --- the guardian's process --- */

/* Gives the guardian the same scheduling priority as CRIU, which waits for it. */
static void keep_pace(pid_t criu)
{
	struct sched_param parameters;
	int policy = sched_getscheduler(criu);
	if (policy > 0 && sched_getparam(criu, &parameters) == 0)
		sched_setscheduler(0, policy, &parameters);
	else
		setpriority(PRIO_PROCESS, 0, getpriority(PRIO_PROCESS, (id_t)criu));
}

static void stand_apart(int session)
{
	struct sigaction action = { .sa_handler = on_signal };
	sigset_t others;
	sigfillset(&others);
	sigdelset(&others, SIGCHLD);
	sigdelset(&others, PARENT_ENDED);
	sigprocmask(SIG_SETMASK, &others, NULL);
	sigaction(SIGCHLD, &action, NULL);
	sigaction(PARENT_ENDED, &action, NULL);
	setsid();
	prctl(PR_SET_NAME, "godwit-guardian");
	int score = open("/proc/self/oom_score_adj", O_WRONLY);
	/* Not every process may do this. */
	if (score >= 0 && write(score, "-1000", 5) < 0)
		errno = 0;
	for (int descriptor = 0, last = session < 0 ? 0 : session; descriptor < last; descriptor += 1)
		close(descriptor);
	close_range((unsigned int)session + 1, ~0U, 0);
}

void guard(struct line *shared, pid_t criu, const char *cgroup, int session)
{
	line = shared;
	freezer = cgroup;
	tracees = mmap(NULL, sizeof(*tracees) * MOST_TRACED, PROT_READ | PROT_WRITE,
		       MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
	stand_apart(session);
	prctl(PR_SET_PDEATHSIG, PARENT_ENDED);
	if (tracees == MAP_FAILED || getppid() != criu)
		_exit(1);
	for (int has_begun = 0;;) {
		/* Read the bell before looking for work: a signal that comes later changes it again. */
		uint32_t heard = __atomic_load_n(&line->bell, __ATOMIC_SEQ_CST);
		if (is_orphan)
			break;
		if (__atomic_load_n(&line->asked, __ATOMIC_SEQ_CST) != line->answered) {
			if (!has_begun)
				keep_pace(criu);
			has_begun = 1;
			answer(criu);
			continue;
		}
		obey_orders();
		/* CRIU was waiting for something else. The signal makes it ask which thread has stopped or ended. */
		if (has_changed && collect())
			kill(criu, SIGCHLD);
		listen_for(heard);
	}
	undo();
	_exit(0);
}
