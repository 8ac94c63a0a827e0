/*
 * Corrections make CRIU dump and restore what it otherwise refuses or loses. Only ../calls.c and ../moments.c call these
 * functions. If its correction is off, a function does what CRIU has asked for, or nothing.
 */
#pragma once

#include "../common.h"
#include "../tasks.h"

/* gate.c */
void *through_gate(enum __ptrace_request request, void *data);
int close_gate(void);
void wait_at_gate(int agent);
/* `others` are the pids of tasks that CRIU does not know. */
void open_gate(const struct bytes *others);

/* tracking.c */
#define CACHE_PATH_BYTES 64
#define OWN_CACHE(path) own_cache(path, (char[CACHE_PATH_BYTES]){ 0 })
const char *own_cache(const char *path, char *room);
void feign_soft_dirty_bits(int descriptor, void *buffer, size_t bytes);
void clear_soft_dirty_bits(int descriptor, void *buffer, size_t bytes);
void note_parent(char *answer);
int ends_tracked_process(int descriptor, const void *data, size_t bytes);
off64_t after_sent_data(int descriptor, off64_t offset);
/* Returns whether the scan is about pages that the agent sends. */
int hide_written_pages(struct scan *scan);

/* filled-segments.c */
void inherit_segments(void);
void join_ipc(void);
int filled_memfd(const char *name, unsigned int flags);
int filled_system_v(key_t key, size_t bytes, int flags);

/* removed-segments.c */
void remove_segments(void);

/* namespaces.c */
int is_first_process(const struct clone_args *child);
long fork_into_namespaces(struct clone_args *child, size_t bytes);
int has_its_namespaces(void);
void pass_namespace_check(const char *path);
int is_in_user_namespace(void);
long userfaultfd_by_device(long flags);
long open_tree_without_links(long folder, long path, long flags);
/* Call this after a lookup has failed. Waits a moment and returns 1 if it should be repeated. `tries` starts at 0. */
int wait_for_access(int folder, const char *path, int *tries);
const char *without_id_maps(const char *path);
const char *without_cgroups(const char *path);
int with_pressure_trigger(const char *path, int flags, int opened);

/* limits.c */
int read_limit(pid_t pid, int resource, struct rlimit *limit);

/* shared-code.c */
long trace_in_private_code(enum __ptrace_request request, pid_t pid, uintptr_t address, void *data);

/* mappings.c: takes a descriptor with the lines of smaps, and returns one with corrected lines, or -1. */
int examine_mappings(int folder, int smaps);
void note_keys(const struct seized *task);
void restore_protections(void);
void forget_accounting(const struct layout *layout);

/* inherited-pages.c */
void prepare_inherited_pages(void);
void begin_comparisons(void);
void expect_comparison(const void *buffer, size_t bytes);
int compare_inherited(const void *inherited, const void *dumped, int order);
void end_comparisons(void);

/* names.c: two of these change a link of /proc/self/fd, and return its new length. */
void stat_own_terminal(int descriptor, struct stat64 *found);
ssize_t name_own_terminal(int descriptor, char *link, ssize_t length, size_t room);
ssize_t other_name(int descriptor, char *link, ssize_t length, size_t room);

/* nameless-files.c */
void prepare_nameless_files(void);
int as_nameless(int folder, const char *path, int flags, int opened);

/* terminals.c */
void prepare_terminals(void);
pid_t take_terminal(pid_t session);
int open_master(int folder, const char *path, int flags, int mode);

/* terminal-queues.c */
void note_terminal(void);
int reads_terminal(int descriptor, size_t bytes);
ssize_t read_terminal(int descriptor, void *buffer, size_t bytes);
int writes_terminal(int descriptor);
ssize_t write_terminal(int descriptor, const void *data, size_t bytes);

/* unix-sockets.c */
void prepare_peer_users(void);
int open_socket(int domain, int type, int protocol);
int open_socket_pair(int domain, int type, int protocol, int ends[2]);
int call_as_its_user(long call, int descriptor, long first, long second);
ssize_t peek_past_empty(int descriptor, struct msghdr *message, int flags);

/* processes.c */
void take_personality(void);
int whole_exit_code(int code);

/* locks.c */
void take_locks_again(void);
void restore_adjustments(void);
void note_robust_list(const struct seized *task);
void restore_robust_lists(void);

/* interrupted.c */
void abort_sequence(struct seized *task);
void note_call(struct seized *task);
void skip_signal_return(pid_t tid);
void put_calls_back(void);
void interrupt_calls(void);
/* `crowd` are the pids of tasks that CRIU does not know. */
void resume_waits(const struct bytes *crowd);

/* timers.c */
int without_main_thread(int folder, int timers);
void note_due_timers(void);
void fire_due_timers(void);

/* attributes.c */
void note_attributes(struct seized *task);
void put_attributes_back(void);
void restore_inherited_attributes(void);
void restore_attributes(void);
