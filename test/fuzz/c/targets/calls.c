/* A stopped task has any registers, memory and auxiliary vector, and enters any system call. */
#include "fuzz.h"

#include <sys/ptrace.h>
#include <sys/uio.h>
#include <sys/wait.h>

static long trace(int request, void *data);
#define ptrace(request, tid, address, ...) trace(request, (void *)(__VA_ARGS__))
#define waitpid(tid, status, options) (*(status) = W_STOPCODE(SYSCALL_STOP))
#define process_vm_readv(pid, here, ...) (draw((here)->iov_base, (here)->iov_len), (ssize_t)(here)->iov_len)
#define process_vm_writev(pid, here, ...) ((ssize_t)(here)->iov_len)
#include "tasks/tracee.c"
#include "tasks/waits.c"

static struct state {
	struct __ptrace_syscall_info entered;
	struct user_regs_struct registers;
	struct hints hints;
} it;
static int is_skipped;

static long trace(int request, void *data)
{
	is_skipped |= request == PTRACE_POKEUSER;
	if (request == PTRACE_GETREGS)
		memset(data, 0, sizeof(it.registers));
	return request == PTRACE_GET_SYSCALL_INFO && memcpy(data, &it.entered, sizeof(it.entered));
}

void seed(void)
{
	PUT((struct state){ { .op = PTRACE_SYSCALL_INFO_ENTRY, .arch = AUDIT_ARCH_X86_64, .entry = { SYS_getpid } },
	                    { .rax = -RESTART_BLOCK, .orig_rax = SYS_restart_syscall, .r15 = AT_SYSINFO_EHDR, .r14 = AT_SYSINFO_EHDR } });
	PUT(SYSCALL_INSTRUCTION);
}

void fuzz(const char *input, size_t bytes)
{
	DRAW(it);
	struct tracee tracee = { .registers = it.registers };
	const int is_wanted = it.entered.arch == AUDIT_ARCH_X86_64 && it.entered.entry.nr == SYS_getpid && it.entered.entry.args[5] == 0;
	const long result = make_call(&tracee, (struct call){ SYS_getpid, .instruction = PAGE });
	assert(is_wanted || (is_skipped && result == NOT_MADE));
	wait_until(&tracee, settle_call(&tracee, &it.hints).deadline_ns);
	instruction_in_vdso(0);
}
