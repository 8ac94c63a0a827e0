/*
 * Takes the unread data out of a pseudo-terminal, and puts it back as it was. These functions take either end. `root` is the
 * folder in whose /dev/pts a slave is opened again if its descriptor is only for the other direction.
 */
#pragma once

#include <sys/types.h>

/* Returns the N of /dev/pts/N, or -1 for another kind of descriptor. */
int pty_number(int descriptor);
/* Returns an O_PATH descriptor of /dev/pts/N below `root`, or -1 if anything but that terminal is there. */
int find_slave(const char *root, int number);

/* Reads some of this end's unread data. Input comes as it would be typed, also an unfinished line and an end-of-file. */
ssize_t read_queue(const char *root, int descriptor, char *buffer, size_t bytes);
/* Puts data into the queue of the other end, without processing it again. Returns how much was written, or -1. */
ssize_t write_queue(const char *root, int descriptor, const void *data, size_t bytes);
