/* What godwit-crowd knows about a container. main.c has the order in which it finds that out. */
#pragma once
#include "../../kernel/listing.h"
#include "../hidden.h"
#include "../../tasks/waits.h"
#include "../lending.h"

/* A "word" is a field of a kernel struct, read with BPF. Most are only compared between tasks, never interpreted. */

/* A thread must have these in common with its process's main thread. */
#define THREAD_WORDS(WORD)                                                                                     \
	WORD(uts, "nsproxy.uts_ns") WORD(ipc, "nsproxy.ipc_ns") WORD(mounts, "nsproxy.mnt_ns")                  \
	WORD(pids, "nsproxy.pid_ns_for_children") WORD(network, "nsproxy.net_ns") WORD(cgroup, "nsproxy.cgroup_ns") \
	WORD(time, "nsproxy.time_ns") WORD(later_time, "nsproxy.time_ns_for_children") WORD(users, "cred.user_ns") \
	WORD(secure_bits, "cred.securebits") WORD(cgroups, "cgroups") WORD(personality, "personality")          \
	WORD(login, "loginuid|") WORD(seccomp_mode, "seccomp.mode") WORD(timer_slack, "timer_slack_ns") \
	WORD(policy, "policy") WORD(priority, "static_prio") WORD(realtime_priority, "rt_priority") WORD(flags, "atomic_flags") \
	WORD(resets_policy, "sched_reset_on_fork")
/* A sibling must have these in common with its model too. */
#define PROCESS_WORDS(WORD)                                                                                    \
	WORD(parent, "real_parent.tgid") WORD(oom_score, "signal.oom_score_adj") WORD(umask, "fs.umask")        \
	WORD(root, "fs.root.dentry") WORD(root_mount, "fs.root.mnt") WORD(folder, "fs.pwd.dentry")              \
	WORD(folder_mount, "fs.pwd.mnt") WORD(program, "mm.exe_file.f_inode") WORD(code, "mm.start_code")       \
	WORD(data, "mm.start_data") WORD(heap, "mm.start_brk") WORD(stack, "mm.start_stack")                    \
	WORD(arguments, "mm.arg_start") WORD(arguments_end, "mm.arg_end") WORD(environment, "mm.env_start")     \
	WORD(environment_end, "mm.env_end") WORD(barriers, "mm.membarrier_state|") WORD(new_flags, "mm.def_flags")
#define OWN_WORDS(WORD)                                                                                        \
	WORD(tid, "pid") WORD(threads, "signal.nr_threads") WORD(credentials, "cred") WORD(filter, "seccomp.filter") \
	WORD(memory, "mm") WORD(descriptors, "files") WORD(folders, "fs") WORD(mappings, "mm.map_count")        \
	WORD(pending, "pending.signal") WORD(shared_pending, "signal.shared_pending.signal")                    \
	WORD(terminal, "signal.tty") WORD(exit_signal, "exit_signal") WORD(shadow_stack, "thread.features|")    \
	WORD(rings, "mm.ioctx_table|") WORD(segments, "mm.context.ldt|") WORD(child, "children.next") \
	WORD(next_child, "children.next.next") WORD(own_link, "thread_pid.tasks@0") WORD(group_link, "thread_pid.tasks@16") \
	WORD(session_link, "thread_pid.tasks@24") WORD(next_in_group, "pid_links@32") WORD(next_in_session, "pid_links@48")

struct task_words {
	OWN_WORDS(WORD_FIELD)
	struct {
		THREAD_WORDS(WORD_FIELD)
	} thread;
	struct {
		PROCESS_WORDS(WORD_FIELD)
	} process;
};

/* The fields for a struct thread_settings. A task has one id for each level of pid namespaces. */
#define SETTING_WORDS(WORD)                                                                                    \
	WORD(tid, "pid") WORD(level, "thread_pid.level") WORD(first_id, "thread_pid.numbers@16")                \
	WORD(second_id, "thread_pid.numbers@32") WORD(third_id, "thread_pid.numbers@48") WORD(name, "comm@0")   \
	WORD(name_end, "comm@8") WORD(death_signal, "pdeath_signal") WORD(cleared_id, "clear_child_tid")        \
	WORD(robust_list, "robust_list|futex.robust_list") WORD(stack, "sas_ss_sp") WORD(stack_bytes, "sas_ss_size") WORD(stack_flags, "sas_ss_flags")
struct setting_words {
	SETTING_WORDS(WORD_FIELD)
};

/* The kernel fields behind everything that read_traits() in tcp.c asks of a socket. */
#define SOCK "private_data:socket.sk:sock."
#define INET "private_data:socket.sk:inet_sock."
#define TCP "private_data:socket.sk:tcp_sock."
#define TRAIT_WORDS(WORD)                                                                                      \
	WORD(protocol, SOCK "sk_protocol") WORD(family, SOCK "__sk_common.skc_family") WORD(flags, SOCK "__sk_common.skc_flags") \
	WORD(reuse, SOCK "__sk_common.skc_reuse") WORD(reuse_port, SOCK "__sk_common.skc_reuseport")            \
	WORD(only_six, SOCK "__sk_common.skc_ipv6only") WORD(device, SOCK "__sk_common.skc_bound_dev_if")       \
	WORD(mark, SOCK "sk_mark") WORD(filter, SOCK "sk_filter") WORD(shutdown, SOCK "sk_shutdown") WORD(error, SOCK "sk_err") \
	WORD(linger, SOCK "sk_lingertime") WORD(receive_time, SOCK "sk_rcvtimeo") WORD(send_time, SOCK "sk_sndtimeo") \
	WORD(low_mark, SOCK "sk_rcvlowat") WORD(no_check, SOCK "sk_no_check_tx") WORD(locks, SOCK "sk_userlocks") \
	WORD(service, INET "tos") WORD(hops, INET "uc_ttl") WORD(free_bind, INET "inet_flags|" INET "freebind")  \
	WORD(packet_info, INET "pinet6.rxopt.all|") WORD(layer, TCP "inet_conn.icsk_ulp_ops") WORD(urgent, TCP "urg_data") \
	WORD(nagle, TCP "nonagle") WORD(idle, TCP "keepalive_time") WORD(interval, TCP "keepalive_intvl") WORD(probes, TCP "keepalive_probes")
struct trait_words {
	uint64_t descriptor;
	struct {
		TRAIT_WORDS(WORD_FIELD)
	} traits;
};

#define FILE_WORDS(WORD)                                                                                       \
	WORD(descriptor, "fd") WORD(references, "f_count|f_ref") WORD(flags, "f_flags") \
	WORD(position, "f_pos") WORD(name, "f_path.dentry") WORD(mount, "f_path.mnt") WORD(watchers, "f_ep")    \
	WORD(owner, "f_owner.pid.numbers.nr") WORD(owner_signal, "f_owner.signum") WORD(inode, "f_inode.i_ino") \
	WORD(type, "f_inode.i_mode") WORD(locks, "f_inode.i_flctx") WORD(device, "f_inode.i_sb.s_dev")          \
	WORD(file_system, "f_inode.i_sb.s_magic")
struct file_words {
	FILE_WORDS(WORD_FIELD)
};

#define MAPPING_WORDS(WORD)                                                                                    \
	WORD(start, "vm_start") WORD(end, "vm_end") WORD(flags, "vm_flags") WORD(first_page, "vm_pgoff")        \
	WORD(own_pages, "anon_vma") WORD(name, "vm_file.f_path.dentry") WORD(mount, "vm_file.f_path.mnt")       \
	WORD(file_system, "vm_file.f_inode.i_sb.s_magic")
struct mapping {
	MAPPING_WORDS(WORD_FIELD)
};

enum file_kind { OTHER_FILE, REGULAR_FILE, SOCKET, EPOLL, SIGNALFD };

struct watch {
	int descriptor;
	uint32_t events, device;
	uint64_t data, inode;
};

struct file {
	const struct file_words *words;
	struct process *process;
	int descriptor, closes_at_exec;
	enum file_kind kind;
	/* Nothing else refers to this open file, and it has no locks and sends no signals. */
	int is_own;
	/* A TCP connection that can move with the crowd, if its process has one. */
	int is_plain;
	uint64_t signals;
	/* NULL if the socket's kernel fields could not be listed. */
	const struct trait_words *traits;
	struct bytes watches, state;
};

struct task {
	struct tracee tracee;
	struct process *process;
	struct task_words words;
	int is_held, stop_signal;
	/* Nothing found so far prevents the task from running a job, or from being recreated. */
	int is_usable;
	int is_described, is_hidden;
	/* This is a digest of its users, groups, capabilities, security label and seccomp filters. */
	uint64_t rights;
	struct thread_settings settings;
	struct interrupted_call call;
	/* A struct thread, and its extended registers. */
	struct bytes state;
};

struct process {
	pid_t pid, session, group;
	/* The main thread is first. */
	struct task *tasks;
	size_t task_count;
	struct file_words *file_words;
	struct file *files;
	size_t file_count;
	struct mapping *mappings;
	size_t mapping_count;
	/* Ids of the tasks that its files and timers refer to, in the host's and in the container's pid namespace. */
	struct bytes named, named_inside;
	int has_timers, has_locks;

	int gives_threads, gives_connections, may_be_sibling;
	/* The address and size of the memory mapped into the process for jobs. */
	uint64_t code;
	size_t lent_bytes;
	struct process_probe *probe;
	struct setting_words *settings;
	struct hint_list hints;
	/* Lists of steps: the ranges that CRIU sees as one mapping each, and the calls that split them again. */
	struct bytes merged, row_steps;

	struct process *model;
	/* For a sibling: its steps, and the paths that it has to open, as struct path *. */
	struct bytes steps, paths;
	/* Page ranges, stored as steps. agent/migration/crowd/outgoing-crowd.ts says what they mean. */
	struct bytes own_pages, fresh_pages, unmarked_pages;
	/* Only for a model. */
	struct bytes family_paths;
	uint64_t **pagemaps;
	int has_siblings;
};

extern struct crowd {
	struct process *processes;
	size_t process_count;
	struct task *tasks;
	size_t task_count;
	/* The kinds of crowd that the operator has enabled. With takes_all, any gain is enough. */
	int takes_threads, takes_siblings, takes_connections, takes_all, merges_stacks;
	/* The agent tracks writes with soft-dirty bits, and not by protecting pages. */
	int has_soft_dirty_bits;
} crowd;

#define EACH_PROCESS(one) for (struct process *one = crowd.processes; one < crowd.processes + crowd.process_count; one += 1)
#define EACH_FILE(one, process) for (struct file *one = (process)->files; one < (process)->files + (process)->file_count; one += 1)
#define EACH_TASK(one, process) for (struct task *one = (process)->tasks; one < (process)->tasks + (process)->task_count; one += 1)

static inline int is_first(const struct task *task)
{
	return task == task->process->tasks;
}

/* main.c: exits. The move fails, and the kernel detaches the traced tasks. */
__attribute__((noreturn, format(printf, 1, 2))) void fail(const char *format, ...);
/* Notes why something stays with CRIU. Returns 0. */
int leave_to_criu(const char *why);

/* answer.c */
void print_crowd(void);

/* survey.c */
int load_listings(void);
int list_tasks(const pid_t *pids, size_t count);
int survey(void);
int list_mappings(struct process *process);
int list_settings(struct process *process);
void list_traits(struct process *process);
/* Returns the text of a file in /proc/PID, or NULL. It is valid until the thread's next call. */
__attribute__((format(printf, 2, 3))) char *read_proc(pid_t pid, const char *format, ...);
int is_named(const struct task *task);

/* choice.c */
void choose_candidates(void);
double expected_gain_ms(void);
int is_alike(const struct process *one, const struct process *other);

/* hold.c */
int hold_all(const char *freezer);
void release_the_rest(const char *freezer);

/* probe.c */
void probe_candidates(void);
void try_family_paths(void);
void end_probes(void);
int can_leave_its_place(const struct task *task);
/* Returns a digest of the task's privileges, or 0 if they cannot be read. */
uint64_t rights_of(const struct task *task);
int has_children(const struct task *task);
/* Returns 0 if the task has state that only the corrections in CRIU can preserve. */
int needs_no_correction(const struct task *task);
/* Stores the task's settings and registers in task->state. */
int describe_task(struct task *task);

/* threads.c */
void choose_threads(void);
void add_thread(struct bytes *steps, enum step_kind kind, const struct task *task);

/* connections.c */
void choose_connections(void);
size_t add_connections(struct bytes *steps, const struct process *process);
void add_connection_states(struct bytes *steps);

/* siblings.c */
void choose_siblings(void);

/* layout.c */
void learn_zero_page(void);
int can_fork(const struct process *process);
int read_pagemaps(struct process *model);
int add_memory(struct process *sibling);

/* stacks.c */
void merge_stacks(struct process *process);

/* descriptors.c */
int add_descriptors(struct process *sibling);
int has_room_for_descriptors(const struct process *process);

/* paths.c */
struct path {
	uint64_t name, mount;
	int mode, is_mapped, may_open;
	/* `link` is the file's magic link, relative to /proc. */
	char *text, link[64];
};
int is_ordinary(uint64_t file_system);
/* Returns the path of the file behind a link in /proc/PID, or NULL if no path leads there. */
const char *path_for(struct process *sibling, struct path wanted, const char *link);
