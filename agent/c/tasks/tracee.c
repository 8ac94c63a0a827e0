#define _GNU_SOURCE
#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/audit.h>
#include <stddef.h>
#include <stdio.h>
#include <linux/futex.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tracee.h"

#define GET_RSEQ 0x420f
#define SYSCALL_INSTRUCTION "\x0f\x05"
/* The trap, direction and alignment-check flags in EFLAGS. */
#define DISTURBING_FLAGS (1UL << 8 | 1UL << 10 | 1UL << 18)
/* The offset of `rseq_cs` in a thread's rseq area, and that of XSTATE_BV in the area of XSAVE. */
enum { SEQUENCE_AT = 8, IN_USE_AT = 512 };

int read_state(struct tracee *tracee)
{
	return ptrace(PTRACE_GETREGS, tracee->tid, NULL, &tracee->registers) == 0 &&
	       ptrace(PTRACE_GETSIGMASK, tracee->tid, sizeof(tracee->blocked), &tracee->blocked) == 0 &&
	       ptrace(GET_RSEQ, tracee->tid, sizeof(tracee->rseq), &tracee->rseq) > 0;
}

int take_over(struct tracee *tracee)
{
	return ptrace(PTRACE_SETOPTIONS, tracee->tid, NULL, PTRACE_O_TRACESYSGOOD | PTRACE_O_SUSPEND_SECCOMP) == 0 && read_state(tracee);
}

int put_state_back(struct tracee *tracee)
{
	const int is_back = ptrace(PTRACE_SETREGS, tracee->tid, NULL, &tracee->registers) == 0 &&
	                    ptrace(PTRACE_SETSIGMASK, tracee->tid, sizeof(tracee->blocked), &tracee->blocked) == 0;
	for (; tracee->held_for_thread != 0; tracee->held_for_thread &= tracee->held_for_thread - 1)
		tgkill(tracee->pid, tracee->tid, __builtin_ctzll(tracee->held_for_thread) + 1);
	for (; tracee->held_for_process != 0; tracee->held_for_process &= tracee->held_for_process - 1)
		kill(tracee->pid, __builtin_ctzll(tracee->held_for_process) + 1);
	return is_back;
}

int write_memory(pid_t pid, uint64_t address, const void *data, size_t bytes)
{
	const struct iovec here = { (void *)data, bytes }, there = { (void *)address, bytes };
	return process_vm_writev(pid, &here, 1, &there, 1, 0) == (ssize_t)bytes;
}

int read_memory(pid_t pid, uint64_t address, void *data, size_t bytes)
{
	const struct iovec here = { data, bytes }, there = { (void *)address, bytes };
	return process_vm_readv(pid, &here, 1, &there, 1, 0) == (ssize_t)bytes;
}

/* SIGSTOP cannot be blocked, and a crowd's jobs end with SIGURG. */
int hold_signal(struct tracee *tracee, int status)
{
	siginfo_t about;
	const int signal = WSTOPSIG(status);
	if (status >> 16 != 0)
		return 1;
	if ((signal != SIGURG && signal != SIGSTOP) || ptrace(PTRACE_GETSIGINFO, tracee->tid, NULL, &about) != 0)
		return 0;
	*(about.si_code == SI_TKILL ? &tracee->held_for_thread : &tracee->held_for_process) |= bit_of(signal);
	return 1;
}

/* orig_rax is set to -1, or the kernel would restart an interrupted system call at the new address. */
int redirect(const struct tracee *tracee, struct user_regs_struct *registers, uint64_t blocked)
{
	registers->orig_rax = ~0ULL;
	registers->eflags &= ~DISTURBING_FLAGS;
	return ptrace(PTRACE_SETSIGMASK, tracee->tid, sizeof(blocked), &blocked) == 0 &&
	       ptrace(PTRACE_SETREGS, tracee->tid, NULL, registers) == 0;
}

long restart_code(const struct user_regs_struct *registers)
{
	const uint64_t code = (long)registers->orig_rax < 0 ? 0 : -registers->rax;
	return code == RESTART_BLOCK || (code >= RESTART_FIRST && code <= RESTART_WITHOUT_HANDLER) ? (long)code : 0;
}

uint64_t open_sequence(const struct tracee *tracee)
{
	uint64_t address = 0;
	/* The kernel can read an area that a tracer cannot, such as one that is only writable. */
	if (tracee->rseq.address != 0 && !read_memory(tracee->tid, tracee->rseq.address + SEQUENCE_AT, &address, sizeof(address)))
		return UINT64_MAX;
	return address;
}

uint64_t used_robust_list(pid_t tid)
{
	struct robust_list_head head = { 0 };
	uint64_t address, bytes;
	if (syscall(SYS_get_robust_list, tid, &address, &bytes) != 0 || address == 0 || !read_memory(tid, address, &head, sizeof(head)))
		return 0;
	return (uint64_t)head.list.next != address || head.list_op_pending != NULL ? address : 0;
}

/* --- extended registers --- */

struct extended_registers *save_extended(pid_t tid)
{
	struct extended_registers *saved = malloc(sizeof(*saved));
	if (saved == NULL)
		return NULL;
	struct iovec into = { saved->area, sizeof(saved->area) };
	if (ptrace(PTRACE_GETREGSET, tid, NT_X86_XSTATE, &into) != 0) {
		free(saved);
		return NULL;
	}
	saved->bytes = into.iov_len;
	return saved;
}

int restore_extended(pid_t tid, struct extended_registers *saved)
{
	const int is_back = saved != NULL && ptrace(PTRACE_SETREGSET, tid, NT_X86_XSTATE, &(struct iovec){ saved->area, saved->bytes }) == 0;
	free(saved);
	return is_back;
}

uint64_t components_in_use(const char *area)
{
	uint64_t bits;
	memcpy(&bits, area + IN_USE_AT, sizeof(bits));
	return bits;
}

/* --- single system calls --- */

static uint64_t instruction_in_vdso(pid_t pid)
{
	char path[32], code[2 * PAGE];
	Elf64_auxv_t vector[64];
	snprintf(path, sizeof(path), "/proc/%d/auxv", pid);
	const int file = open(path, O_RDONLY | O_CLOEXEC);
	const ssize_t bytes = read(file, vector, sizeof(vector));
	close(file);
	for (ssize_t at = 0; at < bytes / (ssize_t)sizeof(*vector); at += 1)
		for (size_t page = 0; vector[at].a_type == AT_SYSINFO_EHDR && page < 2; page += 1) {
			const uint64_t start = vector[at].a_un.a_val + page * PAGE;
			const char *found = read_memory(pid, start, code, PAGE) ? memmem(code, PAGE, SYSCALL_INSTRUCTION, 2) : NULL;
			if (found != NULL)
				return start + (uint64_t)(found - code);
		}
	return 0;
}

int is_syscall_at(const struct tracee *tracee, uint64_t address)
{
	char code[SYSCALL_BYTES];
	return read_memory(tracee->pid, address, code, sizeof(code)) && memcmp(code, SYSCALL_INSTRUCTION, sizeof(code)) == 0;
}

/* A task that waits in a system call has such an instruction just before its rip, or at it if the call is to be repeated. */
static uint64_t find_instruction(const struct tracee *tracee)
{
	const uint64_t near = tracee->registers.rip - ((long)tracee->registers.orig_rax >= 0 ? SYSCALL_BYTES : 0);
	return is_syscall_at(tracee, near) ? near : instruction_in_vdso(tracee->pid);
}

int prepare_call(const struct tracee *tracee, struct call call)
{
	struct user_regs_struct registers = tracee->registers;
	registers.rip = call.instruction != 0 ? call.instruction : find_instruction(tracee);
	registers.rax = call.number;
	registers.rdi = call.words[0];
	registers.rsi = call.words[1];
	registers.rdx = call.words[2];
	registers.r10 = call.words[3];
	registers.r8 = call.words[4];
	registers.r9 = call.words[5];
	return registers.rip != 0 && redirect(tracee, &registers, ~0ULL);
}

/* Lets the task run until it enters or leaves a system call. */
static int step(struct tracee *tracee)
{
	int status;
	while (ptrace(PTRACE_SYSCALL, tracee->tid, NULL, 0) == 0 && TEMP_FAILURE_RETRY(waitpid(tracee->tid, &status, __WALL)) > 0 &&
	       WIFSTOPPED(status))
		if (WSTOPSIG(status) == SYSCALL_STOP || !hold_signal(tracee, status))
			return WSTOPSIG(status) == SYSCALL_STOP;
	return 0;
}

/*
 * The instruction lies in the container's memory, and a restartable sequence can lead away from it. So the task may have run
 * code of its own, without seccomp. Any other call than the wanted one is skipped.
 */
static int enter_call(struct tracee *tracee, const struct call *call)
{
	struct __ptrace_syscall_info found = { 0 };
	if (!step(tracee))
		return 0;
	if (ptrace(PTRACE_GET_SYSCALL_INFO, tracee->tid, sizeof(found), &found) > 0 && found.op == PTRACE_SYSCALL_INFO_ENTRY &&
	    found.arch == AUDIT_ARCH_X86_64 && found.entry.nr == call->number &&
	    memcmp(found.entry.args, call->words, sizeof(call->words)) == 0)
		return 1;
	if (ptrace(PTRACE_POKEUSER, tracee->tid, offsetof(struct user_regs_struct, orig_rax), -1L) == 0)
		step(tracee);
	return 0;
}

static long call_plainly(struct tracee *tracee, struct call call)
{
	struct user_regs_struct after;
	const int is_made = prepare_call(tracee, call) && enter_call(tracee, &call) &&
	                    (!call.is_interrupted || ptrace(PTRACE_INTERRUPT, tracee->tid, NULL, 0) == 0) && step(tracee) &&
	                    ptrace(PTRACE_GETREGS, tracee->tid, NULL, &after) == 0;
	return put_state_back(tracee) && is_made ? (long)after.rax : NOT_MADE;
}

long make_call(struct tracee *tracee, struct call call)
{
	if (call.bytes == 0)
		return call_plainly(tracee, call);
	char own[call.bytes];
	const uint64_t place = scratch_of(tracee);
	if (!read_memory(tracee->pid, place, own, call.bytes) || !write_memory(tracee->pid, place, call.data, call.bytes))
		return NOT_MADE;
	const long result = call_plainly(tracee, call);
	return read_memory(tracee->pid, place, call.data, call.bytes) && write_memory(tracee->pid, place, own, call.bytes) ? result : NOT_MADE;
}
