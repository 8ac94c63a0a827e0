/* Declares what corrections.c uses of unix-sockets.c. */
#pragma GCC visibility push(hidden)

/* Remembers a line of the plan if it names users. */
void note_users(const char *line);

/* Does what socket() does, also for a marked type. */
int open_socket(int domain, int type, int protocol);

/*
 * Waits until every process of the restore is root, and keeps it so until release_users(). Returns 0 if no process ever
 * changes its user.
 */
int hold_users(void);
void release_users(void);

#pragma GCC visibility pop
