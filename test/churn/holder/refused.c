/* State that cannot move. These kinds run only when they are named, and a refusal must leave them as they are. */
#include "holder.h"

#include <asm/ldt.h>
#include <dirent.h>
#include <linux/filter.h>
#include <linux/landlock.h>
#include <linux/seccomp.h>
#include <mqueue.h>
#include <sys/eventfd.h>
#include <sys/fanotify.h>
#include <sys/ptrace.h>

KIND(refused_landlock)
{
	const long rules = syscall(SYS_landlock_create_ruleset, &(uint64_t){ LANDLOCK_ACCESS_FS_MAKE_DIR }, sizeof(uint64_t), 0);
	needs(rules >= 0);
	MUST(prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0);
	MUST(syscall(SYS_landlock_restrict_self, rules, 0) == 0 && close((int)rules) == 0);
	hold();
	MUST(mkdir(own_name("denied"), 0700) < 0);
}

KIND(refused_folder)
{
	char entries[32];
	MUST(getdents64(open("/", O_DIRECTORY), entries, sizeof(entries)) > 0);
	hold();
}

KIND(refused_sender)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX }, sender;
	socklen_t length = sizeof(address);
	const int server = socket(AF_UNIX, SOCK_DGRAM, 0), client = socket(AF_UNIX, SOCK_DGRAM, 0);
	MUST(bind(server, &address, sizeof(sa_family_t)) == 0 && bind(client, &address, sizeof(sa_family_t)) == 0);
	MUST(getsockname(server, &address, &length) == 0 && sendto(client, "", 1, 0, &address, length) == 1);
	hold();
	MUST(recvfrom(server, &(char){ 0 }, 1, MSG_DONTWAIT, &sender, &length) == 1 && length > sizeof(sa_family_t));
}

KIND(refused_segments)
{
	needs(syscall(SYS_modify_ldt, 1, &(struct user_desc){ .limit = 100, .seg_32bit = 1 }, sizeof(struct user_desc)) == 0);
	hold();
}

KIND(refused_core)
{
	needs(prctl(PR_SCHED_CORE, PR_SCHED_CORE_CREATE, 0, 0, 0) == 0);
	hold();
}

KIND(refused_dispatch)
{
	static char selector = SYSCALL_DISPATCH_FILTER_ALLOW;
	needs(prctl(PR_SET_SYSCALL_USER_DISPATCH, PR_SYS_DISPATCH_ON, 0, 0, &selector) == 0);
	hold();
}

KIND(refused_tracing)
{
	if (!in_child())
		return hold();
	MUST(ptrace(PTRACE_TRACEME, 0, 0, 0) == 0);
	stand_by();
}

KIND(refused_queue)
{
	const mqd_t queue = mq_open("/queue", O_RDWR | O_CREAT | O_NONBLOCK, 0600, &(struct mq_attr){ .mq_maxmsg = 1, .mq_msgsize = 1 });
	needs(queue >= 0 && mq_send(queue, "", 1, 0) == 0 && mq_close(queue) == 0);
	hold();
	MUST(mq_receive(mq_open("/queue", O_RDONLY | O_NONBLOCK), &(char){ 0 }, 1, NULL) == 1);
}

KIND(refused_secret)
{
	const int file = (int)syscall(SYS_memfd_secret, 0);
	needs(file >= 0 && ftruncate(file, PAGE) == 0);
	const char *secret = strcpy(map_page(MAP_SHARED, file), "s");
	close(file);
	hold();
	MUST(*secret == 's');
}

KIND(refused_listener)
{
	struct sock_filter allow = BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW);
	MUST(prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0);
	needs(syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_NEW_LISTENER, &(struct sock_fprog){ 1, &allow }) >= 0);
	hold();
}

KIND(refused_counter)
{
	const int counter = eventfd(7, EFD_SEMAPHORE);
	eventfd_t count;
	hold();
	MUST(eventfd_read(counter, &count) == 0 && count == 1);
}

KIND(refused_packets)
{
	MUST(pipe2((int[2]){ 0 }, O_DIRECT) == 0);
	hold();
}

KIND(refused_fanotify)
{
	needs(fanotify_mark(fanotify_init(FAN_REPORT_FID, O_RDONLY), FAN_MARK_ADD, FAN_CREATE, AT_FDCWD, "/dev/shm") == 0);
	hold();
}

/* No function that was entered before may return. */
KIND(refused_shadow)
{
	enum { ENABLE = 0x5001, SHADOW_STACK = 1 };
	long result = SYS_arch_prctl;
	__asm__ volatile("syscall" : "+a"(result) : "D"(ENABLE), "S"((long)SHADOW_STACK) : "rcx", "r11", "memory");
	needs(result == 0);
	hold();
	_exit(0);
}
