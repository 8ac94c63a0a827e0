/*
 * These lines save what CRIU loses of open files. They begin with a process, as the container numbers it, and its descriptor:
 *   U PID FD UID GID MODE               a socket or a pipe, which CRIU makes as root
 *   W PID FD FLAGS END INTERVAL TICKS   a timerfd, in nanoseconds by the container's clock; END is 0 if it does not run
 *   E PID FD                            a folder that has been read to its end, which is another position on each file system
 */
#pragma once

#include <stdio.h>
#include <sys/stat.h>
#include <sys/types.h>

struct owner {
	unsigned int uid, gid, mode;
};

/* Call this first, with the container's init. */
void learn_container(pid_t init);
int is_pipe(const struct stat *file);
int is_anonymous(const struct stat *file);

struct owner owner_of(int descriptor);
int is_unusual_owner(struct owner owner);
void write_owner(FILE *file, int pid, const char *number, struct owner owner);
void write_timer(FILE *file, int pid, const char *number, int timer);
void write_folder(FILE *file, int pid, const char *number, int folder);

/* Takes the letter of a line, and what follows its descriptor. Returns 0 with errno if it fails. */
int restore_file(int descriptor, char letter, const char *rest);
