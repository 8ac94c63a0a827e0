#pragma once

/* CRIU has its request to restore, and opens the first file of the dump. */
void begin_restore(void);
/* CRIU is about to announce this moment on the socket `agent`. */
void before_moment(const char *moment, int agent);
/* Undoes what a dump has changed in the tasks, which may go on running here. */
void put_tasks_back(void);
