#define _GNU_SOURCE
#include <elf.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tracee.h"

/* build.sh builds inside.bin from inside/inside.c. */
__asm__(".section .rodata\n"
	"inside_code: .incbin \"inside.bin\"\n"
	"inside_code_end:\n"
	".previous");
__attribute__((visibility("hidden"))) extern const char inside_code[], inside_code_end[];

#define GET_RSEQ 0x420f
#define SYSCALL_STOP (SIGTRAP | 0x80)
#define SYSCALL_INSTRUCTION "\x0f\x05"
/* The trap, direction and alignment-check flags in EFLAGS. */
#define DISTURBING_FLAGS (1UL << 8 | 1UL << 10 | 1UL << 18)
/* ERESTARTSYS and its relatives: the result of an interrupted system call until the kernel restarts it. */
enum { RESTART_FIRST = 512, RESTART_LAST = 514, RESTART_BLOCK = 516 };

static uint64_t bit_of(int signal)
{
	return 1ULL << (signal - 1);
}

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

int hold_signal(struct tracee *tracee, int status)
{
	siginfo_t about;
	const int signal = WSTOPSIG(status);
	if (status >> 16 != 0)
		return 1;
	if ((signal != DONE_SIGNAL && signal != SIGSTOP) || ptrace(PTRACE_GETSIGINFO, tracee->tid, NULL, &about) != 0)
		return 0;
	*(about.si_code == SI_TKILL ? &tracee->held_for_thread : &tracee->held_for_process) |= bit_of(signal);
	return 1;
}

/* orig_rax is set to -1, or the kernel would restart an interrupted system call at the new address. */
static int redirect(const struct tracee *tracee, struct user_regs_struct *registers, uint64_t blocked)
{
	registers->orig_rax = ~0ULL;
	registers->eflags &= ~DISTURBING_FLAGS;
	return ptrace(PTRACE_SETSIGMASK, tracee->tid, sizeof(blocked), &blocked) == 0 &&
	       ptrace(PTRACE_SETREGS, tracee->tid, NULL, registers) == 0;
}

/* --- single system calls --- */

static int prepare_call(const struct tracee *tracee, uint64_t instruction, long number, const uint64_t words[4])
{
	struct user_regs_struct registers = tracee->registers;
	registers.rip = instruction;
	registers.rax = (uint64_t)number;
	registers.rdi = words[0];
	registers.rsi = words[1];
	registers.rdx = words[2];
	registers.r10 = words[3];
	registers.r8 = ~0ULL;
	registers.r9 = 0;
	return redirect(tracee, &registers, ~0ULL);
}

/* Returns the call's result, which is negative if it has failed. */
static long finish_call(struct tracee *tracee)
{
	struct user_regs_struct registers = { .rax = ~0ULL };
	int status, stops = 0;
	while (stops < 2 && ptrace(PTRACE_SYSCALL, tracee->tid, NULL, 0) == 0 && waitpid(tracee->tid, &status, __WALL) > 0 &&
	       WIFSTOPPED(status) && (WSTOPSIG(status) == SYSCALL_STOP || hold_signal(tracee, status)))
		stops += WSTOPSIG(status) == SYSCALL_STOP;
	if (stops == 2)
		ptrace(PTRACE_GETREGS, tracee->tid, NULL, &registers);
	return put_state_back(tracee) ? (long)registers.rax : -1;
}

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

/* Finds a syscall instruction. A task that is blocked in a system call has one just before its rip. */
static uint64_t find_instruction(const struct tracee *tracee)
{
	char code[2];
	const uint64_t last = tracee->registers.rip - sizeof(code);
	if ((long)tracee->registers.orig_rax >= 0 && read_memory(tracee->pid, last, code, sizeof(code)) &&
	    memcmp(code, SYSCALL_INSTRUCTION, sizeof(code)) == 0)
		return last;
	return instruction_in_vdso(tracee->pid);
}

uint64_t lend_memory(struct tracee *tracee, uint64_t wanted, size_t bytes)
{
	const uint64_t flags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | (wanted == 0 ? 0 : MAP_FIXED_NOREPLACE);
	const uint64_t instruction = find_instruction(tracee), words[] = { wanted, bytes, PROT_READ | PROT_WRITE | PROT_EXEC, flags };
	const long code = instruction == 0 ? -1 : call_inside(tracee, instruction, SYS_mmap, words);
	if (code < 0)
		return 0;
	if (write_memory(tracee->pid, (uint64_t)code, inside_code, (size_t)(inside_code_end - inside_code)))
		return (uint64_t)code;
	call_inside(tracee, instruction, SYS_munmap, (const uint64_t[4]){ (uint64_t)code, bytes });
	return 0;
}

int prepare_taking_back(const struct tracee *tracee, uint64_t code, size_t bytes)
{
	return prepare_call(tracee, code, SYS_munmap, (const uint64_t[4]){ code, bytes });
}

int take_memory_back(struct tracee *tracee, uint64_t code, size_t bytes)
{
	return prepare_taking_back(tracee, code, bytes) && finish_call(tracee) == 0;
}

long call_inside(struct tracee *tracee, uint64_t code, long number, const uint64_t words[4])
{
	return prepare_call(tracee, code, number, words) ? finish_call(tracee) : -1;
}

/* --- jobs --- */

struct job job_for(const struct tracee *tracee, enum work work)
{
	struct job job = { tracee->registers, tracee->blocked, work };
	const long error = (long)job.registers.orig_rax < 0 ? 0 : -(long)job.registers.rax;
	if (error == RESTART_BLOCK || (error >= RESTART_FIRST && error <= RESTART_LAST)) {
		job.registers.rax = error == RESTART_BLOCK ? SYS_restart_syscall : job.registers.orig_rax;
		job.registers.rip -= 2;
	}
	return job;
}

int begin_job(const struct tracee *tracee, uint64_t code, uint64_t job, uint64_t stack_top)
{
	struct user_regs_struct registers = tracee->registers;
	registers.rip = code + ENTRY_OFFSET;
	registers.rsp = stack_top;
	registers.rdi = job;
	return redirect(tracee, &registers, ~bit_of(DONE_SIGNAL)) && ptrace(PTRACE_CONT, tracee->tid, NULL, 0) == 0;
}

int is_done(pid_t tid, int status, uint64_t code, struct user_regs_struct *registers)
{
	return status >> 8 == DONE_SIGNAL && ptrace(PTRACE_GETREGS, tid, NULL, registers) == 0 && registers->rip == code + 2;
}

int end_job(struct tracee *tracee, uint64_t code)
{
	struct user_regs_struct registers;
	for (int status; waitpid(tracee->tid, &status, __WALL) > 0 && WIFSTOPPED(status);) {
		if (is_done(tracee->tid, status, code, &registers))
			return registers.r8 == 0;
		if (!hold_signal(tracee, status) || ptrace(PTRACE_CONT, tracee->tid, NULL, 0) != 0)
			break;
	}
	return 0;
}
