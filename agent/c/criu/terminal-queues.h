/* Declares what others use of terminal-queues.c. Both functions take either end of a pseudo-terminal. */
#include <sys/types.h>
#pragma GCC visibility push(hidden)

/* Reads some of this end's unread data, in the form that write_queue() takes. */
ssize_t read_queue(int descriptor, char *buffer, size_t bytes);

/* Puts data into the queue of the other end, without processing it again. Returns how much was written, or -1. */
ssize_t write_queue(int descriptor, const void *data, size_t bytes);

#pragma GCC visibility pop
