#define _GNU_SOURCE
#include "lending.h"

#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>

/* build.sh builds inside.bin from inside/inside.c. */
__asm__(".section .rodata\n"
        "inside_code: .incbin \"inside.bin\"\n"
        "1: .balign 8; inside_bytes: .quad 1b - inside_code\n"
        ".previous");
__attribute__((visibility("hidden"))) extern const char inside_code[];
__attribute__((visibility("hidden"))) extern const size_t inside_bytes;

uint64_t lend_memory(struct tracee *tracee, uint64_t wanted, size_t bytes)
{
	const uint64_t flags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | (wanted == 0 ? 0 : MAP_FIXED_NOREPLACE);
	const long code = CALL(tracee, SYS_mmap, wanted, bytes, PROT_READ | PROT_WRITE | PROT_EXEC, flags, -1);
	if (code < 0)
		return 0;
	if (write_memory(tracee->pid, (uint64_t)code, inside_code, inside_bytes))
		return (uint64_t)code;
	CALL(tracee, SYS_munmap, code, bytes);
	return 0;
}

int prepare_taking_back(const struct tracee *tracee, uint64_t code, size_t bytes)
{
	return prepare_call(tracee, (struct call){ SYS_munmap, { code, bytes }, .instruction = code });
}

int take_memory_back(struct tracee *tracee, uint64_t code, size_t bytes)
{
	return make_call(tracee, (struct call){ SYS_munmap, { code, bytes }, .instruction = code }) == 0;
}

struct job job_for(const struct tracee *tracee, enum work work)
{
	struct job job = { tracee->registers, tracee->blocked, work };
	const long error = restart_code(&job.registers);
	if (error != 0) {
		job.registers.rax = error == RESTART_BLOCK ? SYS_restart_syscall : job.registers.orig_rax;
		job.registers.rip -= SYSCALL_BYTES;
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
